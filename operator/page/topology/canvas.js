// The scrolling area of the topology. It draws only what is in view, and moves the focus with the arrow keys.
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { classes } from "../lib/format.js";
import { html } from "../lib/html.js";
import { Edges, isTaken } from "./edges.js";
import { columnsFor, layOut } from "./layout.js";
import { EndpointsContent, NodeContent, ReplyContent } from "./nodes.js";

/** @import { Series } from "../types.js" */
/** @import { Graph, Node, RuleNode, Shown } from "./graph.js" */
/** @import { Box, Span } from "./layout.js" */
/** @import { Path } from "./path.js" */

/** The scroll position is rounded to this many pixels, and as many are drawn beyond each end. */
const STEP = 240;
/** The rows that Page Up and Page Down skip. */
const PAGE = 10;

/**
 * Returns the box that a key leads to.
 * @param {Box[]} boxes
 * @param {Box} from
 * @param {string} key
 */
function neighbor(boxes, from, key) {
  // Gateways and unattached routes are part of every column, so that each column leads to all of them.
  const own = from.column === "wide" ? "listener" : from.column;
  const column = boxes.filter((box) => box.node && (box.column === own || box.column === "wide"));
  const at = column.indexOf(from);
  /** @type {Record<string, number>} */
  const places = { ArrowUp: at - 1, ArrowDown: at + 1, PageUp: at - PAGE, PageDown: at + PAGE, Home: 0, End: column.length };
  if (key in places) return column[Math.min(Math.max(places[key], 0), column.length - 1)];
  return key === "ArrowLeft" ? from.parent : key === "ArrowRight" ? from.child : undefined;
}

/** @param {RuleNode} node */
const wholeRule = ({ gateway, rule }) => `${gateway.name} ${rule.route} ${rule.rule}`;

/** @param {Span} span */
const across = ({ left, width }) => ({ left: `${left}px`, width: `${width}px` });

/**
 * @param {object} props
 * @param {Graph} props.graph
 * @param {Shown} props.shown
 * @param {Path} [props.path]
 * @param {string} props.selected
 * @param {Record<string, Series>} [props.charts] By the ID of a rule or a Gateway.
 * @param {Record<string, Record<string, number>>} [props.unhealthy] The number of such endpoints, by Gateway and backend.
 * @param {(id: string) => void} props.onSelect
 * @param {(nodes: Node[]) => void} [props.onShow] Gets the nodes in view whenever they change.
 */
export function Canvas({ graph, shown, path, selected, charts, unhealthy, onSelect, onShow }) {
  const scroller = useRef(/** @type {HTMLDivElement | null} */ (null));
  const [size, setSize] = useState({ width: 0, height: 0 });
  const [offset, setOffset] = useState(0);
  const [focusedKey, setFocusedKey] = useState("");
  const movesFocus = useRef(false);
  const hasLeftSelection = useRef(false);
  const knowsEndpoints = useMemo(
    () => graph.gateways.some(({ gateway }) => Object.values(gateway.backends).some((backend) => backend.endpoints)),
    [graph],
  );
  const columns = useMemo(() => columnsFor(size.width, knowsEndpoints), [size.width, knowsEndpoints]);
  const isMeasured = size.width > 0;
  const layout = useMemo(
    () => layOut(graph, isMeasured ? shown : { gateways: [], unattached: [] }, columns.isStacked),
    [graph, shown, isMeasured, columns.isStacked],
  );
  const drawAt = (/** @type {number} */ top) => setOffset(Math.floor(top / STEP) * STEP);

  useLayoutEffect(() => {
    const element = scroller.current;
    if (!element) return;
    const measure = () => setSize({ width: element.clientWidth, height: element.clientHeight });
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, []);

  /** Returns the scroll position that shows the first box of a node, unless one of them is in view. */
  const positionOf = (/** @type {string | undefined} */ id) => {
    const [element, all] = [scroller.current, layout.boxes.filter((box) => id && box.node?.id === id)];
    if (!element || all.length === 0) return undefined;
    const { scrollTop: top, clientHeight: height } = element;
    if (all.some((box) => (box.bottom ?? box.y) >= top && box.y + box.height <= top + height)) return undefined;
    return Math.max(0, all[0].y - height / 3);
  };
  const followScroll = () => {
    hasLeftSelection.current = positionOf(selected) !== undefined;
    drawAt(scroller.current?.scrollTop ?? 0);
  };
  const reveal = (/** @type {string | undefined} */ id) => {
    const top = positionOf(id);
    if (top !== undefined) scroller.current?.scrollTo({ top });
    followScroll();
  };
  const destination = path?.winner ?? path?.listener;
  // Otherwise the browser would first lay out the rows that are about to be scrolled away.
  useMemo(() => drawAt(positionOf(destination) ?? offset), [destination]);
  // Filters and edits move the rows. The view follows the selection, unless the user has scrolled away from it.
  useLayoutEffect(() => reveal(hasLeftSelection.current ? undefined : selected), [layout]);
  useLayoutEffect(() => reveal(selected), [selected]);
  useLayoutEffect(() => reveal(destination), [destination, isMeasured]);
  useLayoutEffect(() => {
    if (movesFocus.current)
      /** @type {HTMLElement | null | undefined} */ (scroller.current?.querySelector("[tabindex='0']"))?.focus();
    movesFocus.current = false;
  });

  const top = Math.max(0, Math.min(offset, layout.height) - STEP);
  const bottom = Math.min(layout.height, offset + size.height + 2 * STEP);
  const isInView = (/** @type {Box} */ box) => box.y < bottom && (box.bottom ?? box.y + box.height) > top;
  // The one box that Tab stops at is always drawn, so that scrolling does not take the focus away.
  const stop =
    layout.boxes.find((box) => box.key === focusedKey) ??
    layout.boxes.find((box) => box.node?.id === selected) ??
    layout.boxes.find((box) => box.node && box.y >= offset);
  // The focus follows a selection that a link or an edit has made.
  useLayoutEffect(() => {
    if (!selected || stop?.node?.id === selected) return;
    movesFocus.current = Boolean(scroller.current?.contains(document.activeElement));
    setFocusedKey("");
  }, [selected]);
  const boxes = layout.boxes.filter((box) => isInView(box) || box === stop);
  // Requests are counted by rule, so only the first row of a rule's hosts, matches and listeners has the numbers.
  const rules = boxes.map((box) => isInView(box) && box.node?.kind === "rule" && wholeRule(box.node));
  const edges = layout.edges.filter(
    ({ from, to }) => Math.min(from.y, to.y) < bottom && Math.max(from.y, to.y) + to.height > top,
  );
  const reached = new Set(edges.filter((edge) => isTaken(edge, path)).map((edge) => edge.to));
  useEffect(() => onShow?.(boxes.flatMap((box) => box.node ?? [])), [layout, top, bottom]);

  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    const next = stop && !event.altKey && neighbor(layout.boxes, stop, event.key);
    if (!next) return;
    event.preventDefault();
    movesFocus.current = next !== stop;
    setFocusedKey(next.key);
  };

  const draw = (/** @type {Box} */ box, /** @type {number} */ index) => {
    const { key, node, reply, heading, note } = box;
    const row = { top: `${box.y}px`, height: `${box.height}px` };
    const place = { ...row, ...across(columns[box.column]) };
    if (heading) return html`<h2 key=${key} class="node heading" style=${place}>${heading}<span class="rule-line" /></h2>`;
    if (note) return html`<p key=${key} class="node remark" style=${place}>${note}</p>`;
    const isLit = key === path?.listener || key === path?.winner || reached.has(box);
    const isPassed = path && !isLit && !path.matching.has(key) && box.column !== "wide";
    const state = classes(isLit && "lit", isPassed && "passed", reply?.isFault && "fault");
    if (!node) {
      const style = { ...place, width: `${columns.wide.left + columns.wide.width - columns.backend.left}px` };
      return html`<div key=${key} class="node reply ${state}" style=${style}><${ReplyContent} reply=${reply} /></div>`;
    }
    const isSticky = box.column === "listener" && !columns.isStacked;
    const isStopped = key === path?.winner && !path.isServed;
    const marks = classes(node.isChanged && "changed", isStopped && "stopped", box.child && "joined");
    const down = node.kind === "backend" ? unhealthy?.[node.gateway.name]?.[node.name] : 0;
    const isRepeated = rules.indexOf(rules[index]) < index;
    const content = { node, reply, down, path, series: charts?.[node.id], isRepeated, hasEndpoints: columns.hasEndpoints };
    const button = html`
      <button
        key=${key}
        class=${classes("node", node.kind, state, node.severity, marks)}
        style=${isSticky ? { height: row.height } : place}
        data-id=${node.id}
        tabindex=${box === stop ? 0 : -1}
        aria-current=${node.id === selected}
        onFocus=${() => setFocusedKey(key)}
        onClick=${() => onSelect(node.id)}
      >
        <${NodeContent} ...${content} />
      </button>
    `;
    if (isSticky) {
      const track = { ...place, height: `${(box.bottom ?? box.y + box.height) - box.y}px` };
      return html`<div key=${key} class="track" style=${track}>${button}</div>`;
    }
    if (node.kind !== "backend" || !columns.hasEndpoints) return button;
    const kind = classes("node endpoints", state, !node.backend.endpoints && "unknown");
    const style = { ...row, ...across(columns.endpoints) };
    return [
      button,
      html`<div key="${key} end" class=${kind} style=${style}><${EndpointsContent} ...${content} /></div>`,
    ];
  };

  const title = (/** @type {Span} */ span, /** @type {string} */ text) => html`<span style=${across(span)}>${text}</span>`;
  return html`
    <div class="columns" aria-hidden="true">
      ${!columns.isStacked && title(columns.listener, "Listeners")} ${title(columns.rule, "Rules, in order of precedence")}
      ${!columns.isStacked && title(columns.backend, "Backends")} ${columns.hasEndpoints && title(columns.endpoints, "Endpoints")}
    </div>
    <div class=${classes("scroller", columns.isStacked && "stacked")} ref=${scroller} onScroll=${followScroll}>
      <div
        class=${classes("canvas", path && "explaining")}
        role="group"
        aria-label="Topology. The arrow keys move between its parts."
        style=${{ height: `${layout.height}px` }}
        onKeyDown=${onKeyDown}
      >
        <${Edges}
          boxes=${boxes}
          edges=${edges}
          columns=${columns}
          range=${[top, Math.max(top, bottom)]}
          winner=${path?.winner && layout.boxes.find((box) => box.key === path.winner)}
          path=${path}
          selected=${selected}
        />
        ${boxes.flatMap(draw)}
      </div>
    </div>
  `;
}
