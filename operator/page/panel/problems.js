// The tab with all problems: what `postern lint` prints, rules whose requests fail, and endpoints that are down.
import { html } from "../lib/html.js";
import { Empty, List, Loading, Message, Unexamined } from "../parts/basics.js";
import { locate } from "../topology/graph.js";

/** @import { Result } from "../lib/queries.js" */
/** @import { Lint, Problem } from "../types.js" */
/** @import { Context } from "./policy.js" */

/** @param {{ problem: Problem, children?: import("preact").ComponentChildren }} props */
export function ProblemMessage({ problem, children }) {
  const place = [problem.origin, problem.path].filter(Boolean).join(" · ");
  return html`<${Message} notice=${problem}>${children}${place && html`<p class="mono small muted">${place}</p>`}<//>`;
}

/** @param {{ context: Context, lint: Result<Lint> }} props */
export function Problems({ context: { graph, select }, lint }) {
  const { issues } = graph;
  const item = (/** @type {Problem} */ issue) => {
    const { object } = issue;
    return html`
      <${ProblemMessage} problem=${issue}>
        ${object && html`<button class="link strong" onClick=${() => select(locate(graph, issue, object))}>${object}</button>`}
      <//>
    `;
  };
  if (lint.error) return html`<div class="section"><${Message} notice=${{ severity: "error", fact: lint.error }} /></div>`;
  if (issues.length === 0 && !lint.isPending) {
    if (lint.data?.unexamined) return html`<${Unexamined} title="Nothing was checked" why=${lint.data.unexamined} />`;
    return html`
      <${Empty} icon="ok" title="No problems"><p>All conditions are healthy, and <code>postern lint</code> finds nothing.</p><//>
    `;
  }
  return html`
    <div class="section problems" aria-busy=${lint.isPending}>
      <${List} class="messages" items=${issues}>${item}<//>
      ${lint.isPending && html`<${Loading} label="Running lint" />`}
    </div>
  `;
}
