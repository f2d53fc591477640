// The tab with the result of `postern replay`. Each group of requests loads its example.
import { count, integer } from "../lib/format.js";
import { html } from "../lib/html.js";
import { asRequest } from "../lib/location.js";
import { Badge, Empty, List, Loading, Message, Section, Text } from "../parts/basics.js";
import { Icon } from "../parts/icon.js";
import { VERDICT_TONES, VerdictBar } from "../parts/verdicts.js";

/** @import { Result } from "../lib/queries.js" */
/** @import { Notice, Replay, Report } from "../types.js" */
/** @import { Context } from "./policy.js" */

/**
 * Returns what the groups do not cover.
 * @param {Report} report
 * @returns {Notice[]}
 */
function caveats({ lines, unreadable, ungrouped }) {
  const facts = unreadable.map((cause) => `${count(cause.count, "line")}, first ${cause.place}: ${cause.because}`);
  if (ungrouped > 0) facts.push(`there are too many groups to list ${count(ungrouped, "further request")}`);
  if (lines.same + lines.different === 0) facts.unshift("no request could be decided");
  return facts.map((fact) => ({ severity: "warning", fact }));
}

/** @param {{ context: Context, group: Report["groups"][number] }} props */
function Group({ context, group: { verdict, summary, gateway, rule, because, missing, replayed, example } }) {
  const details = [rule, missing && replayed?.replace("would", "may"), because].filter(Boolean).join(": ");
  const text = html`
    <span class="row"><${Badge} tone=${VERDICT_TONES[verdict]}>${verdict}<//><span class="muted small">${example.place}</span></span>
    <strong>${summary}</strong>
    ${details && html`<span class="muted"><${Text} text=${details} /></span>`}
  `;
  const request = html`<span class="request-text"><span><b>${example.method}</b> ${example.url}</span></span>`;
  // Without a host, there is no request to explain.
  if (!example.url.startsWith("http")) return html`<div class="group">${text}${request}</div>`;
  const load = () => context.update(asRequest(example, context.graph.gateways.length > 1 ? gateway : ""));
  return html`<button class="group" onClick=${load}>${text}<span class="suggestion">${request}<${Icon} name="arrow" /></span></button>`;
}

/** @param {{ context: Context, replay: Result<Replay> }} props */
export function ReplayTab({ context, replay: { data, error } }) {
  const failure = error ? { severity: "error", fact: error } : data?.failure;
  if (failure) return html`<div class="section"><${Message} notice=${failure} /></div>`;
  if (!data?.report) return html`<${Loading} label="Replaying the log" />`;
  const { lines, formats, groups, refusals, rules } = data.report;
  const notices = [...(data.undecided ?? []), ...caveats(data.report)];
  const total = (/** @type {keyof typeof VERDICT_TONES} */ name) =>
    html`<${Badge} tone=${lines[name] > 0 ? VERDICT_TONES[name] : "plain"}>${integer(lines[name])} ${name}<//>`;
  /** @type {(title: string, items: string[]) => unknown} */
  const listed = (title, items) =>
    items.length > 0 && html`<${Section} title=${title}><${List} items=${items} first=${10}>${String}<//><//>`;
  const refused = refusals.map((refusal) => `${count(refusal.count, "request")} by the ${refusal.kind} of ${refusal.of}`);
  const unused = rules.filter(({ generated, same, different, undecided }) => !generated && same + different + undecided === 0);
  const names = unused.map(({ rule, gateway }) => (context.graph.gateways.length > 1 ? `${rule} at ${gateway}` : rule));
  const group = (/** @type {Report["groups"][number]} */ group) => html`<${Group} context=${context} group=${group} />`;
  return html`
    <${Section} title="Logged requests" aside=${html`<span class="muted">${formats.join(", ")}</span>`}>
      <div class="totals">
        <${VerdictBar} counts=${lines} />
        <p class="row">${total("same")}${total("different")}${total("undecided")}</p>
        ${groups.length > 0 && html`<p class="muted small">Examples have no query, client address or body.</p>`}
        ${notices.map((notice) => html`<${Message} notice=${notice} />`)}
        ${data.advice && html`<${Message} notice=${{ severity: "note", fact: data.advice }} />`}
      </div>
    <//>
    ${
      groups.length + notices.length === 0
        ? html`<${Empty} icon="ok" title="No differences"><p>Every logged request would keep its backend or status.</p><//>`
        : html`<${List} class="differences" items=${groups}>${group}<//>`
    }
    ${listed("Would be refused", refused)} ${listed("Rules without traffic", lines.same + lines.different > 0 ? names : [])}
  `;
}
