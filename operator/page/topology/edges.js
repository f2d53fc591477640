// Draws the edges that are in view.
import { classes, percent } from "../lib/format.js";
import { html } from "../lib/html.js";
import { CARD } from "./layout.js";

/** @import { Box, Columns, Edge } from "./layout.js" */
/** @import { Path } from "./path.js" */

/** @param {Box} box */
const middle = (box) => box.y + CARD / 2;

/**
 * Returns whether a request takes an edge.
 * @param {Edge} edge
 * @param {Path} [path]
 */
export const isTaken = (edge, path) => Boolean(path?.passes && edge.from.key === path.winner && edge.percent > 0);

/**
 * @param {object} props
 * @param {Box[]} props.boxes
 * @param {Edge[]} props.edges
 * @param {Columns} props.columns
 * @param {[number, number]} props.range The top and the bottom of what is drawn.
 * @param {Box} [props.winner]
 * @param {Path} [props.path]
 * @param {string} props.selected
 */
export function Edges({ boxes, edges, columns, range: [top, bottom], winner, path, selected }) {
  const { trunk, rule, backend, isStacked } = columns;
  const clamp = (/** @type {number} */ y) => Math.min(Math.max(y, top), bottom);
  /** The line from a listener down to one of its rules. */
  const branch = (/** @type {Box} */ box, from = middle(box) - 8) => {
    const y = middle(box);
    if (y < top || y > bottom) return `M${trunk} ${clamp(from)}V${clamp(y)}`;
    return box.y === box.parent?.y ? `M${trunk} ${y}H${rule.left}` : `M${trunk} ${clamp(from)}V${y - 8}q0 8 8 8H${rule.left}`;
  };
  const start = (/** @type {Box} */ listener) => (isStacked ? listener.y + CARD : middle(listener));
  const tree = boxes.map((box) => {
    if (box.node?.kind === "rule") return branch(box);
    return box.bottom ? `M${trunk} ${clamp(start(box))}V${clamp(Math.max(start(box), box.bottom - CARD / 2 - 8))}` : "";
  });
  const [left, right] = [rule.left + (isStacked ? 12 : rule.width), backend.left];
  const center = (left + right) / 2;
  const isSelected = (/** @type {Edge} */ { from, to }) => from.key === selected || to.node?.id === selected;
  const rank = (/** @type {Edge} */ edge) => Number(isSelected(edge)) + 2 * Number(isTaken(edge, path));
  const ordered = [...edges].sort((one, other) => rank(one) - rank(other));
  const style = (/** @type {Edge} */ edge) =>
    classes(
      edge.isFault && "fault",
      edge.percent === 0 && "unused",
      isSelected(edge) && "selected",
      isTaken(edge, path) && "lit",
    );
  const curve = (/** @type {Edge} */ edge) => {
    const [from, to] = [middle(edge.from), middle(edge.to)];
    const bend = isStacked ? `V${to - 8}q0 8 8 8H${right}` : `C${center} ${from} ${center} ${to} ${right} ${to}`;
    return html`<path class="edge ${style(edge)}" d="M${left} ${from}${bend}" />`;
  };
  const labelHeight = (/** @type {Edge} */ { from, to }) => (isStacked ? middle(to) : (middle(from) + middle(to)) / 2);
  const label = (/** @type {Edge} */ edge) => html`
    <g class="weight ${style(edge)}" transform="translate(${center} ${labelHeight(edge)})">
      <rect x="-19" y="-9" width="38" height="18" rx="9" />
      <text>${percent(edge.percent)}</text>
    </g>
  `;
  const size = { top: `${top}px`, height: `${bottom - top}px` };
  return html`
    <svg class="edges" style=${size} aria-hidden="true">
      <g transform="translate(0 ${-top})">
        <path class="edge" d=${tree.join("")} />
        ${winner?.parent && html`<path class="edge lit" d=${branch(winner, start(winner.parent))} />`}
        ${ordered.map(curve)} ${ordered.filter((edge) => edge.isSplit).map(label)}
      </g>
    </svg>
  `;
}
