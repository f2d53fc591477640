// The filters above the topology.
import { count, integer } from "../lib/format.js";
import { html } from "../lib/html.js";
import { Icon } from "../parts/icon.js";

/** @import { Update, View } from "../lib/location.js" */
/** @import { Graph, Shown } from "./graph.js" */

/** @param {Shown} shown */
const countMatches = ({ gateways }) => gateways.flatMap((it) => it.listeners).reduce((sum, it) => sum + it.rules.length, 0);

/** @param {{ graph: Graph, shown: Shown, view: View, update: Update, isComparing: boolean }} props */
export function Toolbar({ graph, shown, view, update, isComparing }) {
  const [all, visible] = [countMatches(graph), countMatches(shown)];
  // The URL can name a namespace that has no routes any more.
  const namespaces = [...new Set([...graph.namespaces, view.namespace])].filter(Boolean);
  const set = (/** @type {keyof View} */ name) => (/** @type {{ currentTarget: HTMLInputElement }} */ event) =>
    update({ [name]: event.currentTarget.value });
  /** @type {(name: "problems" | "changed" | "generated", icon: string, label: string) => unknown} */
  const toggle = (name, icon, label) => html`
    <button class="button" aria-pressed=${Boolean(view[name])} onClick=${() => update({ [name]: view[name] ? "" : "1" })}>
      <${Icon} name=${icon} /><span class="optional">${label}</span>
    </button>
  `;
  return html`
    <div class="toolbar" role="search" aria-label="Filters">
      <label class="search">
        <${Icon} name="search" />
        <input
          type="search"
          aria-label="Filter by host, path, route or backend"
          placeholder="Host, path, route or backend"
          spellcheck=${false}
          value=${view.search}
          onInput=${set("search")}
        />
      </label>
      <select aria-label="Filter by namespace" value=${view.namespace} onChange=${set("namespace")}>
        <option value="">All namespaces</option>
        ${namespaces.map((name) => html`<option value=${name}>${name}</option>`)}
      </select>
      ${toggle("problems", "warning", "Has a problem")} ${isComparing && toggle("changed", "change", "Changed")}
      ${graph.hasGenerated && toggle("generated", "reply", "Generated rules")}
      <span class="tally muted optional" role="status">${visible < all && `${integer(visible)} of `}${count(all, "rule")}</span>
    </div>
  `;
}
