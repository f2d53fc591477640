// Keeps the request, the filters and the selection in the URL's fragment, and the token out of it.
import { useCallback, useEffect, useState } from "preact/hooks";

/** The fields of the request box, as the server names them. */
export const NO_REQUEST = { method: "", url: "", headers: "", client: "", user: "", claims: "", gateway: "" };
export const NO_FILTER = { namespace: "", search: "", problems: "", changed: "" };
const EMPTY = { ...NO_REQUEST, ...NO_FILTER, select: "", tab: "" };

/** @typedef {typeof EMPTY} View */
/** @typedef {(changes: Partial<View>) => void} Update */

/** Browsers limit how often the URL may change. */
const WRITE_DELAY = 200;
/** These headers would stay in the browser's history, and in links that are passed on. */
const CREDENTIALS = /^\s*[\w-]*(authorization|cookie|key|secret|token)[\w-]*\s*:/i;

/** Used where the browser allows no storage. */
let taken = "";

/** Moves a token from the URL into storage, so that the URL can be shown to others. Returns whether there was one. */
export function takeToken() {
  const fields = new URLSearchParams(location.hash.slice(1));
  const found = fields.get("token");
  if (!found) return false;
  taken = found;
  try {
    localStorage.setItem("token", found);
  } catch {
    return false;
  }
  fields.delete("token");
  history.replaceState(null, "", `#${fields}`);
  return true;
}

/** Returns the token of this origin's server. */
export function token() {
  try {
    return taken || (localStorage.getItem("token") ?? "");
  } catch {
    return "";
  }
}

function read() {
  const fields = new URLSearchParams(location.hash.slice(1));
  return /** @type {View} */ (Object.fromEntries(Object.keys(EMPTY).map((name) => [name, fields.get(name) ?? ""])));
}

/** @param {View} view */
function write(view) {
  const headers = view.headers.split("\n").filter((line) => !CREDENTIALS.test(line));
  const kept = { ...view, url: view.url.replace(/\/\/[^/]*@/, "//"), headers: headers.join("\n") };
  const fields = new URLSearchParams(Object.entries(kept).filter(([, value]) => value));
  history.replaceState(null, "", `#${String(fields).replaceAll("%2F", "/").replaceAll("%3A", ":")}`);
}

/**
 * Returns what the user has chosen, and the function that changes it.
 * @returns {[View, Update]}
 */
export function useView() {
  const [view, setView] = useState(read);
  useEffect(() => {
    const follow = () => setView(read());
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  useEffect(() => {
    const timer = setTimeout(write, WRITE_DELAY, view);
    return () => clearTimeout(timer);
  }, [view]);
  return [view, useCallback((changes) => setView((view) => ({ ...view, ...changes })), [])];
}

/**
 * Returns the changes that put a request into the request box, and show its explanation.
 * @param {import("../types.js").Sample} sample
 * @returns {Partial<View>}
 */
export function asRequest({ method, url, headers = {} }, gateway = "") {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
  return { ...NO_REQUEST, method: method === "GET" ? "" : method, url, headers: lines.join("\n"), gateway, tab: "request" };
}
