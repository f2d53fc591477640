// Places the nodes in columns, in one pass from top to bottom.
//
// A backend stands beside the first rule that uses it, and is repeated if another such rule is far below. So no edge is longer
// than a screen, however many rules there are.
import { backendId } from "../lib/selection.js";

/** @import { Reply } from "../types.js" */
/** @import { Graph, Node, RuleNode, Shown } from "./graph.js" */

/** @typedef {"wide" | "listener" | "rule" | "backend"} Column */

/**
 * @typedef {object} Box
 * @property {string} key
 * @property {Column} column
 * @property {number} y
 * @property {number} height
 * @property {Node} [node] Absent for a heading, a note and a reply.
 * @property {Reply} [reply] The response of the Gateway itself, in place of a backend.
 * @property {string} [heading]
 * @property {string} [note]
 * @property {number} [bottom] The end of a listener's rules, which it stays beside during scrolling.
 * @property {Box} [parent] The box that the left arrow key leads to.
 * @property {Box} [child] The box that the right arrow key leads to.
 */

/** @typedef {{ from: Box, to: Box, percent: number, isSplit: boolean, isFault: boolean }} Edge */
/** @typedef {{ boxes: Box[], edges: Edge[], height: number }} Layout */
/** @typedef {{ left: number, width: number }} Span */

export const CARD = 52;
const GAP = 10;
const ROW = CARD + GAP;
const HEADING = 34;
/** A backend that is more rows above a rule than this is repeated. */
const REACH = 5;

/**
 * Returns the columns for a width. Narrow ones have no endpoints, and then stack listeners, rules and backends.
 * @param {number} width
 * @param {boolean} knowsEndpoints Without any, their column would say nothing.
 */
export function columnsFor(width, knowsEndpoints) {
  const isStacked = width < 640;
  const hasEndpoints = knowsEndpoints && width >= 920;
  const margin = isStacked ? 12 : 20;
  const inner = Math.min(width, 1600) - 2 * margin;
  const [trunk, fan, stub] = isStacked ? [20, 0, 0] : [36, 72, hasEndpoints ? 20 : 0];
  const room = inner - trunk - fan - stub;
  const shares = isStacked ? [0, 1, 0, 0] : hasEndpoints ? [0.165, 0.51, 0.165, 0.16] : [0.21, 0.57, 0.22, 0];
  const [first, second, third, fourth] = shares.map((share) => Math.round(share * room));
  const wide = { left: margin, width: inner };
  const rule = { left: margin + first + trunk, width: second };
  const backend = isStacked ? { left: rule.left + 64, width: second - 64 } : { left: rule.left + second + fan, width: third };
  const endpoints = { left: backend.left + third + stub, width: fourth };
  const listener = isStacked ? wide : { left: margin, width: first };
  return { isStacked, hasEndpoints, wide, listener, rule, backend, endpoints, trunk: rule.left - (isStacked ? 11 : trunk / 2) };
}

/** @typedef {ReturnType<typeof columnsFor>} Columns */

/**
 * @param {Graph} graph
 * @param {Shown} shown
 * @param {boolean} isStacked
 * @returns {Layout}
 */
export function layOut(graph, shown, isStacked) {
  /** @type {Layout} */
  const layout = { boxes: [], edges: [], height: 0 };
  const add = (/** @type {Box} */ box) => (layout.boxes.push(box), box);
  let y = 8;
  for (const gateway of shown.gateways) {
    add({ key: gateway.id, column: "wide", y, height: HEADING, node: gateway });
    y += HEADING + 6;
    for (const node of gateway.listeners) {
      const listener = add({ key: node.id, column: "listener", y, height: CARD, node });
      if (isStacked) y += ROW;
      if (node.listener.rules.length === 0 && !isStacked) {
        add({ key: `${node.id} note`, column: "rule", y, height: CARD, note: "No route is attached" });
      }
      const placed = { bottom: y, boxes: new Map(), isStacked };
      for (const rule of node.rules) {
        // Backends may lag behind their rules by one row, unless they share its column.
        y = Math.max(y, placed.bottom - (isStacked ? 0 : ROW));
        const box = add({ key: rule.id, column: "rule", y, height: CARD, node: rule, parent: listener });
        listener.child ??= box;
        addTargets(graph, layout, box, rule, placed);
        listener.bottom = y + CARD;
        y += ROW;
      }
      y = Math.max(y, placed.bottom, listener.y + ROW) + 14;
    }
  }
  if (shown.unattached.length > 0) {
    add({ key: "unattached", column: "wide", y, height: HEADING, heading: "Not attached" });
    y += HEADING + 6;
  }
  for (const node of shown.unattached) {
    add({ key: node.id, column: "wide", y, height: CARD, node });
    y += ROW;
  }
  layout.height = y + 8;
  return layout;
}

/**
 * Adds the edges of a rule, and those of its backends and replies that are not yet within reach.
 * @param {Graph} graph
 * @param {Layout} layout
 * @param {Box} from
 * @param {RuleNode} rule
 * @param {{ bottom: number, boxes: Map<string, Box>, isStacked: boolean }} placed
 */
function addTargets(graph, layout, from, { gateway, rule }, placed) {
  const targets = rule.reply ? [{ percent: 100, reply: rule.reply, backend: undefined }] : rule.backends;
  for (const [index, { backend, percent, reply }] of targets.entries()) {
    // A backend without endpoints is still shown, and one whose backendRef redirects is not.
    const node = backend && (!reply || reply.isFault) ? graph.nodes.get(backendId(gateway.name, backend)) : undefined;
    let to = node && placed.boxes.get(node.id);
    if (!to || placed.isStacked || from.y - to.y > REACH * ROW) {
      const y = Math.max(placed.bottom, from.y + (placed.isStacked ? ROW : 0));
      to = { key: `${from.key} ${index}`, column: "backend", y, height: CARD, node, reply, parent: from };
      layout.boxes.push(to);
      placed.bottom = y + ROW;
      if (node) placed.boxes.set(node.id, to);
    }
    if (node) from.child ??= to;
    layout.edges.push({ from, to, percent, isSplit: targets.length > 1, isFault: Boolean(reply?.isFault) });
  }
}
