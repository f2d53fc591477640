// The tab with all problems: errors in files, unhealthy conditions, and the findings of `postern lint`.
import { html } from "../lib/html.js";
import { Empty, List, Loading, Message, Unexamined } from "../parts/basics.js";
import { locate } from "../topology/graph.js";

/** @import { Result } from "../lib/queries.js" */
/** @import { Issue } from "../topology/graph.js" */
/** @import { Lint } from "../types.js" */
/** @import { Context } from "./policy.js" */

/** @param {{ context: Context, lint: Result<Lint> }} props */
export function Problems({ context: { graph, select }, lint }) {
  const issues = lint.error ? [{ severity: "error", fact: `lint has failed: ${lint.error}` }, ...graph.issues] : graph.issues;
  const item = (/** @type {Issue} */ issue) => {
    const { object, subject, origin, path } = issue;
    const show = () => object && select(locate(graph, { ...issue, object }));
    const place = [origin, path].filter(Boolean).join(" · ");
    return html`
      <${Message} notice=${issue}>
        ${object && html`<button class="link strong" onClick=${show}>${subject ?? object}</button>`}
        ${place && html`<p class="mono small muted">${place}</p>`}
      <//>
    `;
  };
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
