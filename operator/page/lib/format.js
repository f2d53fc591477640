// Formats numbers and names.

/** The words of the command line for each protection. */
export const PROTECTIONS = {
  open: "open",
  restricted: "restricted",
  external: "service decides",
  login: "login required",
  closed: "closed",
};

/** @param {number} value */
export const integer = (value) => String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ",");

/**
 * @param {number} number
 * @param {string} noun
 */
export const count = (number, noun) => `${integer(number)} ${noun}${number === 1 ? "" : "s"}`;

/** @param {number} value */
const short = (value) => (value >= 100 ? integer(value) : String(Number(value.toPrecision(value >= 1 ? 3 : 2))));

/** @param {number} value From 0 to 100. */
export const percent = (value) => `${short(value)}%`;

/** @param {number} value Per second. */
export const rate = (value) =>
  value >= 1000 ? `${short(value / 1000)}k/s` : `${short(value >= 10 ? Math.round(value) : value)}/s`;

/** @param {number} milliseconds */
export const duration = (milliseconds) =>
  milliseconds >= 1000 ? `${short(milliseconds / 1000)} s` : `${short(milliseconds)} ms`;

/**
 * Splits a text at the first separator. The second part is empty if there is none.
 * @param {string} text
 * @param {string} separator
 * @returns {[string, string]}
 */
export function splitOnce(text, separator) {
  const at = text.indexOf(separator);
  return at < 0 ? [text, ""] : [text.slice(0, at), text.slice(at + separator.length)];
}

/**
 * Joins the names of classes that apply.
 * @param {...unknown} names
 */
export const classes = (...names) => names.filter(Boolean).join(" ");

/**
 * Returns whether a hostname, which may be a wildcard, covers a host. It only filters what is shown.
 * @param {string} hostname
 * @param {string} host
 */
export const covers = (hostname, host) => hostname === host || (hostname.startsWith("*") && host.endsWith(hostname.slice(1)));

/**
 * Says where a setting comes from if no policy decides it.
 * @param {string} level
 */
export const ownOrigin = (level) => (level === "backend" ? "the pool's default" : "the rule's own field");
