// The IDs of what can be selected. They are made of names, so that they survive edits and can stand in the URL.
import { useLayoutEffect, useRef } from "preact/hooks";
import { splitOnce } from "./format.js";

/** @import { Node } from "../topology/graph.js" */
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
 * Returns the ID that a node has after an edit. A rule is known by what it matches, because its index can pass to another one.
 * @param {string} id
 * @param {Map<string, Node>} before
 * @param {Map<string, Node>} after
 */
function idAfterEdit(id, before, after) {
  const matchOf = (/** @type {Node | undefined} */ it) =>
    it?.kind === "rule" &&
    `${it.gateway.name} ${it.listener.name} ${it.rule.route} ${it.rule.hostname} ${it.rule.path} ${it.rule.conditions}`;
  const [was, now] = [matchOf(before.get(id)), matchOf(after.get(id))];
  if (!was || was === now) return id;
  const moved = [...after.values()].find((node) => matchOf(node) === was);
  if (moved) return moved.id;
  // A new match at the same index is an edit of the rule itself.
  return now && [...before.values()].some((node) => matchOf(node) === now) ? "removed" : id;
}

/**
 * Keeps the same node selected when an edit changes its ID.
 * @param {string} selected
 * @param {Map<string, Node>} nodes
 * @param {import("./location.js").Update} update
 */
export function useStableSelection(selected, nodes, update) {
  const lastSeen = useRef({ id: "", nodes });
  useLayoutEffect(() => {
    const id = lastSeen.current.id === selected ? idAfterEdit(selected, lastSeen.current.nodes, nodes) : selected;
    if (nodes.has(id)) lastSeen.current = { id, nodes };
    if (id !== selected) update({ select: id });
  }, [selected, nodes]);
}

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
