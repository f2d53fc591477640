// Joins the server's data with what the user has chosen, and arranges the page.
import { useCallback, useEffect, useMemo, useRef, useState } from "preact/hooks";
import { Header } from "./header.js";
import { html } from "./lib/html.js";
import { NO_FILTER, useView } from "./lib/location.js";
import { useAnalysis, useQuery, useServer, useTicks } from "./lib/queries.js";
import { objectOf, useStableSelection } from "./lib/selection.js";
import { Panel } from "./panel/panel.js";
import { Empty, Loading, Message, Unexamined } from "./parts/basics.js";
import { RequestBox } from "./request-box.js";
import { Canvas } from "./topology/canvas.js";
import { applyFilters, buildGraph, isFiltered } from "./topology/graph.js";
import { findPath } from "./topology/path.js";
import { Toolbar } from "./topology/toolbar.js";

/** @import { Update, View } from "./lib/location.js" */
/** @import { Result } from "./lib/queries.js" */
/** @import { Node } from "./topology/graph.js" */
/** @import { Diff, Lint, Notice, Outcomes, Problem, Replay, State, Topology, Traffic } from "./types.js" */

/** Milliseconds between two questions about traffic, which is how often the server reads the metrics. */
const TRAFFIC_INTERVAL = 2000;

/** @type {Notice} */
const LOST = {
  severity: "error",
  fact: "postern does not respond, so this page may be out of date",
  hint: "if it has stopped, start it again and open its new URL",
};

/** @type {Notice} */
const PARTIAL = { severity: "warning", fact: "some objects could not be read, and the tab Problems says which" };

export function App() {
  const { state, link, revision } = useServer();
  const [view, update] = useView();
  /** @type {Result<Topology>} */
  const { data, error } = useQuery("topology", revision);
  // A failed question leaves the last topology on the screen.
  const last = useRef(data);
  const topology = (last.current = data ?? last.current);
  const failure = link === "lost" ? LOST : error ? { severity: "error", fact: error } : state?.failure;
  let content = html`<${Loading} label="Loading the routing" />`;
  if (link === "unauthorized") {
    content = html`
      <${Empty} icon="lock" title="This page needs its token">
        <p>Open the whole URL that postern has printed in the terminal. It has a new token each time that it starts.</p>
      <//>
    `;
  } else if (state && topology) {
    content = html`<${Workspace} state=${state} topology=${topology} revision=${revision} view=${view} update=${update} />`;
  } else if (failure) {
    content = html`<${Empty} icon="error" title="The routing cannot be loaded" />`;
  }
  return html`
    <${Header} state=${state} link=${link} isOutdated=${Boolean(topology?.outdated.length)} />
    <main>
      ${failure && link !== "unauthorized" && html`<div class="banner" role="alert"><${Message} notice=${failure} /></div>`}
      ${content}
    </main>
  `;
}

/**
 * Follows the traffic of the nodes in view, and of the selected one.
 * @param {boolean} isLive
 * @param {Node} [selected]
 * @returns {[Result<Traffic>, (nodes: Node[]) => void]}
 */
function useTraffic(isLive, selected) {
  const [inView, setInView] = useState(/** @type {Node[]} */ ([]));
  const ticks = useTicks(TRAFFIC_INTERVAL, isLive);
  const placeOf = (/** @type {Node} */ node) => {
    if (node.kind === "rule") return { gateway: node.gateway.name, route: node.rule.route, rule: node.rule.rule };
    return node.kind === "gateway" ? { gateway: node.gateway.name } : undefined;
  };
  const charts = Object.fromEntries([...inView, ...(selected ? [selected] : [])].map((node) => [node.id, placeOf(node)]));
  /** @type {Result<Traffic>} */
  const result = useQuery("traffic", isLive ? `${ticks}` : "", { charts, selected: selected && placeOf(selected) });
  // Scrolling changes the question, too, but the latest requests are out of date only after another selection.
  const answered = useRef(selected?.id);
  if (!result.isPending) answered.current = selected?.id;
  return [{ ...result, isPending: answered.current !== selected?.id }, setInView];
}

/** @param {{ state: State, topology: Topology, revision: string, view: View, update: Update }} props */
function Workspace({ state, topology, revision, view, update }) {
  const isComparing = state.subject.against !== null;
  // The slow analyses wait until the topology of a revision is there, so that they do not delay it.
  const shownRevision = useMemo(() => revision, [topology]);
  /** @type {Result<Lint>} */
  const lint = useAnalysis("lint", shownRevision);
  /** @type {Result<Diff>} */
  const diff = useAnalysis("diff", isComparing ? shownRevision : "");
  /** @type {Result<Replay>} */
  const replay = useAnalysis("replay", state.hasReplay ? shownRevision : "");
  const report = replay.data?.report;
  const { method, url, headers, client, proxy, user, claims, version, gateway } = view;
  const question = { method, url, headers, client, proxy, user, claims, version, gateway };
  /** @type {Result<Outcomes>} */
  const outcomes = useQuery("route", url.trim() && revision, question);

  const [live, setLive] = useState(/** @type {Problem[] | undefined} */ (undefined));
  const sources = /** @type {const} */ ([topology, lint.data, diff.data, report, live]);
  const graph = useMemo(() => buildGraph(...sources), sources);
  const path = useMemo(() => findPath(graph, outcomes.data?.now.explained), [graph, outcomes.data]);
  const pinned = isFiltered(view) || graph.hasGenerated ? path?.winner : undefined;
  const shown = useMemo(
    () => applyFilters(graph, view, pinned),
    [graph, view.namespace, view.search, view.problems, view.changed, view.generated, graph.hasGenerated && view.select, pinned],
  );
  useStableSelection(view.select, graph.nodes, update);
  const object = objectOf(view.select);
  /** @type {Node | undefined} */
  const node = graph.nodes.get(view.select) ?? (object ? { kind: "object", id: view.select, object } : undefined);
  const [traffic, onShow] = useTraffic(state.hasTraffic, node);
  useEffect(() => setLive(traffic.data?.problems), [JSON.stringify(traffic.data?.problems)]);
  const select = useCallback((/** @type {string} */ id) => update({ select: id, tab: "details" }), []);
  const deselect = (/** @type {KeyboardEvent} */ event) => event.key === "Escape" && update({ select: "" });
  const drawn = {
    graph,
    shown,
    path,
    selected: view.select,
    charts: traffic.data?.charts,
    unhealthy: traffic.data?.unhealthy,
    onSelect: select,
    onShow: state.hasTraffic ? onShow : undefined,
  };
  // Preact skips an element that it has seen, so a keystroke does not draw the topology before its question is sent.
  const canvas = useMemo(() => html`<${Canvas} key="canvas" ...${drawn} />`, Object.values(drawn));

  const gateways = topology.gateways.map((it) => it.name);
  const isEmpty = shown.gateways.length + shown.unattached.length === 0;
  const errors = topology.notices.filter((notice) => notice.severity === "error");
  // A misspelled field also counts as missing, and only the error about its spelling has a hint.
  errors.sort((one, other) => Number(!one.hint) - Number(!other.hint));
  const banners = [...errors.slice(0, 1), ...topology.outdated.slice(0, 1), ...(traffic.data?.notices.slice(0, 2) ?? [])];
  if (topology.isPartial) banners.push(PARTIAL);
  if (topology.empty && !isEmpty) banners.push({ ...topology.empty, severity: "warning" });
  return html`
    <${RequestBox} view=${view} update=${update} gateways=${gateways} example=${topology.examples[0]?.url} />
    <div class="workspace">
      <section class="topology" aria-label="Topology" onKeyDown=${deselect}>
        <${Toolbar} graph=${graph} shown=${shown} view=${view} update=${update} isComparing=${isComparing || state.hasReplay} />
        ${banners.map((notice) => html`<div class="banner" role="status"><${Message} notice=${notice} /></div>`)}
        ${isEmpty ? html`<${Nothing} why=${topology.empty} isFiltered=${isFiltered(view)} update=${update} />` : canvas}
      </section>
      <${Panel}
        context=${{ graph, view, update, select, revision }}
        examples=${topology.examples}
        outcomes=${outcomes}
        lint=${lint}
        diff=${isComparing ? diff : undefined}
        replay=${state.hasReplay ? replay : undefined}
        node=${node}
        traffic=${state.hasTraffic ? traffic : undefined}
      />
    </div>
  `;
}

/** @param {{ why?: Notice, isFiltered: boolean, update: Update }} props */
function Nothing({ why, isFiltered, update }) {
  if (isFiltered) {
    return html`
      <${Empty} icon="search" title="Nothing matches the filters">
        <button class="button" onClick=${() => update(NO_FILTER)}>Clear the filters</button>
      <//>
    `;
  }
  return html`<${Unexamined} icon="gateway" title="No Gateway to show" why=${why} />`;
}
