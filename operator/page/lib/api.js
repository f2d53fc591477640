// Sends a question to the server.
import { token } from "./location.js";

/** A response other than 200. */
export class Refusal extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
  constructor(status, message) {
    super(status === 413 ? "the request is too large to explain: shorten it" : message);
    this.status = status;
  }
}

/**
 * Returns the JSON of an endpoint. A question with a body is a POST, which keeps what the user types out of URLs.
 * @param {string} name
 * @param {string} [body] JSON
 * @param {AbortSignal} [signal]
 * @returns {Promise<unknown>}
 */
export async function ask(name, body, signal) {
  const headers = { authorization: `Bearer ${encodeURIComponent(token())}`, "content-type": "application/json" };
  const response = await fetch(`api/${name}`, { method: body ? "POST" : "GET", headers, body, signal });
  if (!response.ok) throw new Refusal(response.status, await response.text());
  return response.json();
}
