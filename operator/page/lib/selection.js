// The IDs of what can be selected. They are made of names, so that they survive edits and can stand in the URL.
import { splitOnce } from "./format.js";

/** @import { Rule } from "../types.js" */

/** @param {string} gateway */
export const gatewayId = (gateway) => `gateway ${gateway}`;

/**
 * @param {string} gateway
 * @param {string} listener
 */
export const listenerId = (gateway, listener) => `listener ${gateway} ${listener}`;

/**
 * @param {string} gateway
 * @param {string} listener
 * @param {Rule} rule
 */
export const ruleId = (gateway, listener, { route, rule = 0, match = 0, hostname }) =>
  `rule ${gateway} ${listener} ${route} ${rule} ${match} ${hostname}`;

/**
 * @param {string} gateway
 * @param {string} backend
 */
export const backendId = (gateway, backend) => `backend ${gateway} ${backend}`;

/** @param {string} object Such as `HTTPRoute shop/app`. */
export const objectId = (object) => `object ${object}`;

/**
 * Returns the object of an ID that `objectId` has made.
 * @param {string} id
 */
export function objectOf(id) {
  const [kind, object] = splitOnce(id, " ");
  return kind === "object" ? object : undefined;
}

/**
 * Returns the object of a backend such as `shop/app:80` or `XBackend/shop/app:80`.
 * @param {string} backend
 */
export function backendObject(backend) {
  const parts = splitOnce(backend, ":")[0].split("/");
  return `${parts.length > 2 ? parts.shift() : "Service"} ${parts.join("/")}`;
}
