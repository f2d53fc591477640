// The charts and the latest requests of the selected rule or Gateway.
import { count, duration, percent, rate } from "../lib/format.js";
import { html } from "../lib/html.js";
import { Badge, List, Message, Section } from "../parts/basics.js";
import { Chart } from "../parts/chart.js";

/** @import { Result } from "../lib/queries.js" */
/** @import { GatewayNode, RuleNode } from "../topology/graph.js" */
/** @import { Series, Traffic } from "../types.js" */

/** @param {{ node: RuleNode | GatewayNode, traffic: Result<Traffic> }} props */
export function LiveTraffic({ node, traffic: { data, isPending } }) {
  const series = data?.charts[node.id];
  const isHttp = node.kind === "gateway" || node.rule.rule !== undefined;
  const noun = isHttp ? "request" : "connection";
  const idle = `No ${noun}s were counted in the last 2 minutes.`;
  const nothing = data?.notices.length ? "No metrics could be read, or they have no traffic." : idle;
  return html`
    <${Section} title="Traffic" aside=${html`<span class="muted">${node.kind === "rule" && "whole rule, "}last 2 minutes</span>`}>
      ${series ? html`<${Tiles} series=${series} noun=${noun} />` : html`<p class="muted">${nothing}</p>`}
    <//>
    ${
      isHttp &&
      html`<${Section} title=${node.kind === "rule" ? "Latest requests" : "Latest requests without a rule"}>
      ${
        data?.logFailure
          ? html`<${Message} notice=${{ ...data.logFailure, severity: "warning" }} />`
          : data?.requests.length && !isPending
            ? html`<${List} class="list requests" items=${data.requests} first=${5}>${request}<//>`
            : html`<p class="muted">Waiting for requests in the access log.</p>`
      }
    <//>`
    }
  `;
}

/** @param {{ series: Series, noun: string }} props */
function Tiles({ series, noun }) {
  /** @type {(label: string, value: string, note: string, chart: unknown) => unknown} */
  const tile = (label, value, note, chart) => html`
    <div class="tile" data-tile=${label}>
      <span class="muted">${label}</span><strong>${value}</strong>${chart}<span class="muted small">${note}</span>
    </div>
  `;
  const errors = html`<${Chart} values=${series.errorRates} tone=${series.errors > 0 ? "error" : "plain"} />`;
  const refusals = html`<${Chart} values=${series.refusalRates} tone=${series.refusals > 0 ? "warning" : "plain"} />`;
  const hits = html`<${Chart} values=${series.hitRates} />`;
  const share = (/** @type {number} */ part) => percent((100 * part) / series.requests);
  const p99 = series.p99 === null ? "p99 above all buckets" : `p99 ≤ ${duration(series.p99)}`;
  return html`
    <div class="tiles">
      ${tile("Rate", rate(series.rate), count(series.requests, noun), html`<${Chart} values=${series.rates} />`)}
      ${tile("Mean latency", duration(series.latency), p99, html`<${Chart} values=${series.latencies} tone="change" />`)}
      ${tile("Errors", share(series.errors), count(series.errors, "error"), errors)}
      ${noun === "request" && tile("Refused", share(series.refusals), count(series.refusals, "refusal"), refusals)}
      ${series.lookups > 0 && tile("Cache hits", percent((100 * series.hits) / series.lookups), count(series.hits, "hit"), hits)}
    </div>
  `;
}

/** @param {Traffic["requests"][number]} logged */
function request(logged) {
  const { time, method, host, path, status, grpcStatus, isError, reason, client, backend, milliseconds, isAmbiguous } = logged;
  const notes = [reason, logged.cache].filter(Boolean).join(", ");
  const isSuccess = grpcStatus ? grpcStatus === "OK" : status && status < 400;
  const tone = isError ? "error" : isSuccess ? "good" : "warning";
  const clock = new Date(time).toLocaleTimeString(undefined, { hourCycle: "h23" });
  return html`
    <p class="row">
      <${Badge} tone=${tone}>${grpcStatus ?? (status === 0 ? "no response" : (status ?? "not logged"))}<//>
      <span class="mono clip grow" title="${host}${path}">${method} ${path}</span>
      <span class="muted">${milliseconds !== null && duration(milliseconds)}</span>
    </p>
    <p class="muted small">${clock}${client && ` from ${client}`}${backend && ` to ${backend}`}${notes && `, ${notes}`}</p>
    ${isAmbiguous && html`<p class="muted small">The log does not say which rule took it.</p>`}
  `;
}
