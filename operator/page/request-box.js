// The form in which the user describes a request. Nothing is sent to a Gateway.
import { useEffect, useRef, useState } from "preact/hooks";
import { html } from "./lib/html.js";
import { NO_REQUEST } from "./lib/location.js";
import { Icon } from "./parts/icon.js";

/** @import { Update, View } from "./lib/location.js" */

const METHODS = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE", "CONNECT"];

/**
 * Returns the height of a text area in lines, for browsers that lack `field-sizing`.
 * @param {string} text
 */
const rows = (text) => Math.min(text.split("\n").length, 5);

/** @param {{ view: View, update: Update, gateways: string[], example?: string }} props */
export function RequestBox({ view, update, gateways, example = "https://shop.example.com/cart" }) {
  const url = useRef(/** @type {HTMLInputElement | null} */ (null));
  const [isOpen, setOpen] = useState(false);
  const texts = [view.headers, view.claims, view.client, view.proxy, view.user, view.version];
  const extras = texts.flatMap((text) => text.split("\n")).filter((line) => line.trim()).length;
  // A request that is loaded from a difference or a link must not depend on fields that are hidden.
  useEffect(() => void (extras > 0 && setOpen(true)), [extras > 0]);
  useEffect(() => {
    const focusUrl = (/** @type {KeyboardEvent} */ event) => {
      if (event.key !== "/" || (event.target instanceof Element && event.target.matches("input, textarea, select"))) return;
      event.preventDefault();
      url.current?.select();
    };
    addEventListener("keydown", focusUrl);
    return () => removeEventListener("keydown", focusUrl);
  }, []);

  /** Returns the properties that bind a control to a field. */
  const bind = (/** @type {keyof typeof NO_REQUEST} */ name) => ({
    name,
    value: view[name],
    spellcheck: false,
    autocomplete: "off",
    autocapitalize: "off",
    onInput: (/** @type {{ currentTarget: HTMLInputElement }} */ event) =>
      update({ [name]: event.currentTarget.value, partial: "", tab: "request" }),
  });
  /** The URL can have a value that is not among the usual ones. */
  const options = (/** @type {string[]} */ usual, /** @type {string} */ current) =>
    [...new Set([...usual, current])].filter(Boolean).map((value) => html`<option value=${value}>${value}</option>`);
  const clear = () => {
    update(NO_REQUEST);
    url.current?.focus();
  };
  const placeholder = `Type a URL, such as ${example}`;
  const method = view.method || "GET";
  return html`
    <form class="request" aria-label="Request to explain" onSubmit=${(/** @type {Event} */ event) => event.preventDefault()}>
      <div class="request-line">
        <div class="address">
          <select aria-label="Method" ...${bind("method")} value=${method} disabled=${/^(tcp|udp|tls):/.test(view.url)}>
            ${options(METHODS, method)}
          </select>
          <input ref=${url} aria-label="URL" aria-keyshortcuts="/" placeholder=${placeholder} ...${bind("url")} />
          ${
            view.url
              ? html`<button type="button" class="button quiet" aria-label="Clear the request" onClick=${clear}>
                  <${Icon} name="x" />
                </button>`
              : html`<kbd class="optional" aria-hidden="true">/</kbd>`
          }
        </div>
        ${
          (gateways.length > 1 || view.gateway) &&
          html`<select aria-label="Gateway" ...${bind("gateway")}>
          <option value="">Any Gateway</option>
          ${options(gateways, view.gateway)}
        </select>`
        }
        <button type="button" class="button" aria-expanded=${isOpen} aria-controls="extras" onClick=${() => setOpen(!isOpen)}>
          <${Icon} name="filter" /><span class="optional">Headers and identity</span>
          ${extras > 0 && html`<span class="count">${extras}</span>`}
        </button>
      </div>
      <div id="extras" class="extras" hidden=${!isOpen}>
        <label>Headers<textarea rows=${rows(view.headers)} placeholder="name: value, one per line" ...${bind("headers")} /></label>
        <label>Client address<input placeholder="unknown" ...${bind("client")} /></label>
        <label>Proxy address<input placeholder="none" ...${bind("proxy")} /></label>
        <label>Signed in as<input placeholder="nobody" ...${bind("user")} /></label>
        <label>Token claims<textarea rows=${rows(view.claims)} placeholder="name=value, one per line" ...${bind("claims")} /></label>
        <label>HTTP<select ...${bind("version")}>
          <option value="">1.1</option><option value="2">2</option><option value="3">3</option>
        </select></label>
      </div>
    </form>
  `;
}
