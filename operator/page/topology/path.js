// Finds the nodes that an explained request passes.
import { listenerId } from "../lib/selection.js";

/** @import { Candidate, Explained } from "../types.js" */
/** @import { Graph } from "./graph.js" */

/**
 * @typedef {object} Path
 * @property {string} [listener] The ID of the listener that it reaches.
 * @property {string} [winner] The ID of the rule that takes it.
 * @property {Map<string, Candidate>} matching The rules that match it, by ID.
 * @property {boolean} passes Whether it gets past the rule's guards.
 * @property {boolean} isServed
 */

/**
 * @param {Graph} graph
 * @param {Explained} [explained]
 * @returns {Path | undefined}
 */
export function findPath(graph, explained) {
  if (!explained) return undefined;
  const { gateway = "", listener, candidates, isServed, backends } = explained;
  const node = graph.nodes.get(listenerId(gateway, listener?.name ?? ""));
  const matches = new Map(candidates.filter((it) => it.outcome !== "mismatch").map((it) => [`${it.name} ${it.hostname}`, it]));
  const hostnames = new Set([...matches.values()].map((candidate) => candidate.hostname));
  /** @type {Path} */
  const path = { listener: node?.id, matching: new Map(), passes: isServed || backends.length > 0, isServed };
  for (const { id, rule } of node?.kind === "listener" && matches.size > 0 ? node.rules : []) {
    if (!hostnames.has(rule.hostname)) continue;
    const candidate = matches.get(`${rule.candidate} ${rule.hostname}`);
    if (candidate) path.matching.set(id, candidate);
    if (candidate?.outcome === "matched") path.winner = id;
  }
  return path;
}
