// The content of each kind of node.
import { PROTECTIONS, count, integer, percent, rate, splitOnce } from "../lib/format.js";
import { html } from "../lib/html.js";
import { Badge, Text } from "../parts/basics.js";
import { Chart } from "../parts/chart.js";
import { Icon } from "../parts/icon.js";
import { VerdictBar } from "../parts/verdicts.js";
import { hostnameOf } from "./graph.js";

/** @import { Reply, Series, Verdicts } from "../types.js" */
/** @import { BackendNode, GatewayNode, ListenerNode, Node, ObjectNode, RuleNode } from "./graph.js" */
/** @import { Path } from "./path.js" */

/** @type {Record<string, string>} */
const PATH_TYPES = { Exact: "exact", PathPrefix: "prefix", RegularExpression: "regex" };
/** @type {Record<string, string>} */
const FORWARDED = { TCPRoute: "All connections", UDPRoute: "All datagrams" };

/** @param {string} hostname */
export const hostLabel = (hostname) => (hostname === "*" ? "any host" : hostname);

/**
 * Returns what a rule matches, in a few characters.
 * @param {RuleNode} node
 */
export function ruleTitle(node) {
  const { path, route } = node.rule;
  return path ? splitOnce(path, " ")[1] : (FORWARDED[splitOnce(route, "/")[0]] ?? hostLabel(hostnameOf(node)));
}

/** @param {{ node: Node }} props */
function Marks({ node: { severity, isChanged } }) {
  return html`
    ${isChanged && html`<${Badge} tone="change">changed<//>`}
    ${severity && html`<${Icon} name=${severity} label=${`has a problem (${severity})`} />`}
  `;
}

/** @param {{ series?: Series }} props */
function Rate({ series }) {
  if (!series) return null;
  const top = Math.max(...series.rates);
  const share = (/** @type {number} */ part) =>
    100 * part < series.requests ? "<1%" : percent(Math.round((100 * part) / series.requests));
  return html`
    <span class="rate">
      <span class="spark">
        <${Chart} values=${series.rates} top=${top} />
        ${series.refusals > 0 && html`<${Chart} values=${series.refusalRates} top=${top} tone="warning" />`}
        ${series.errors > 0 && html`<${Chart} values=${series.errorRates} top=${top} tone="error" />`}
      </span>
      <span class="numbers">
        ${series.errors > 0 && html`<span class="failed" title="errors">${share(series.errors)}</span>`}
        ${series.refusals > 0 && html`<span class="refused" title="refused">${share(series.refusals)}</span>`}
        <span title="requests per second">${rate(series.rate)}</span>
      </span>
    </span>
  `;
}

/** @param {{ counts?: Verdicts }} props */
function Replayed({ counts }) {
  if (!counts) return null;
  const { same, different, undecided } = counts;
  const all = [`${integer(different)} different`, `${integer(undecided)} undecided`, `${integer(same)} same`];
  const worst = all[[different, undecided, same].findIndex(Boolean)] ?? "no traffic";
  return html`
    <span class="replayed" title=${all.join(", ")}>
      <${VerdictBar} counts=${counts} />
      <span class="numbers"><span class=${different > 0 ? "failed" : ""}>${worst}</span></span>
    </span>
  `;
}

/** @param {{ node: GatewayNode, series?: Series }} props */
function GatewayContent({ node, series }) {
  const { name, listeners } = node.gateway;
  return html`
    <${Icon} name="gateway" />
    <span class="title">${name}</span>
    <span class="muted clip">Gateway with ${count(listeners.length, "listener")}</span>
    <${Marks} node=${node} />
    <span class="rule-line" />
    ${node.unrouted ? html`<${Badge} tone="error">${count(node.unrouted, "request")} without a rule<//>` : null}
    <${Rate} series=${series} />
  `;
}

/** @param {{ node: ListenerNode }} props */
function ListenerContent({ node }) {
  const { name, protocol, port, hostname, clientCertificate } = node.listener;
  // The name can begin with that of a ListenerSet, and end with the host of an Ingress.
  const short = name.replace(/^.*\/|:.*$/g, "");
  return html`
    <span class="lines">
      <span class="line">
        <span class="title clip" title=${name}>${short}</span>
        <span class="tag">${protocol} ${String(port).replace("/udp", "")}</span>
      </span>
      <span class="line">
        <span class="muted clip grow" title=${hostname}>${hostLabel(hostname)}</span>
        ${clientCertificate && html`<${Icon} name="lock" label=${`client certificate ${clientCertificate}`} />`}
        <${Marks} node=${node} />
      </span>
    </span>
  `;
}

/** @param {{ node: RuleNode, path?: Path, series?: Series, isRepeated: boolean }} props */
function RuleContent({ node, path, series, isRepeated }) {
  const { path: match = "", conditions, filters, protection = "open", isLimited, label, object } = node.rule;
  const verdict = path?.matching.get(node.id);
  const name = object.startsWith("Ingress ") ? object : label;
  const host = !match || hostnameOf(node) === "*" ? "" : hostnameOf(node);
  return html`
    <span class="position">${integer(node.position)}</span>
    <span class="lines">
      <span class="line">
        <span class="host-and-path">
          ${host && html`<span class="host clip mono ${host === node.listener.hostname ? "implied" : ""}" title=${host}>${host}</span>`}
          <span class="title clip ${match && "mono"}" title=${match}>${ruleTitle(node)}</span>
        </span>
        ${match && html`<span class="tag">${PATH_TYPES[splitOnce(match, " ")[0]]}</span>`}
        <span class="grow" />
        ${verdict?.outcome === "outranked" && html`<${Badge} title=${`loses on ${verdict.because}`}>outranked<//>`}
        <${Marks} node=${node} />
      </span>
      <span class="line">
        ${conditions && html`<span class="conditions clip" title=${conditions}>${conditions}</span>`}
        <span class="muted clip grow" title=${name}>${name}</span>
        ${filters && html`<${Icon} name="filter" label=${`filters: ${filters.join(", ")}`} />`}
        ${isLimited && html`<${Icon} name="limit" label="rate limited" />`}
        ${
          protection !== "open" &&
          html`<${Badge} tone=${protection === "closed" ? "error" : "good"} icon="lock" title=${PROTECTIONS[protection]}>
          <span class="optional">${PROTECTIONS[protection]}</span>
        <//>`
        }
      </span>
    </span>
    ${!isRepeated && html`<${Replayed} counts=${node.replayed} /><${Rate} series=${series} />`}
    ${isRepeated && (node.replayed || series) && html`<span class="numbers">counted above</span>`}
  `;
}

/** @type {(all: number, down: number) => string} */
const health = (all, down) => (down > 0 ? `${integer(down)} of ${integer(all)} down` : `${integer(all)} ready`);

/** @param {{ node: BackendNode, reply?: Reply, down?: number, hasEndpoints: boolean }} props */
function BackendContent({ node, reply, down = 0, hasEndpoints }) {
  const [name, port] = splitOnce(node.name, ":");
  const [kind, key] = splitOnce(node.object, " ");
  const { endpoints, tls } = node.backend;
  const ready = !hasEndpoints && endpoints ? health(endpoints.length, down) : "";
  const about = [kind === "Service" ? "" : kind, splitOnce(key, "/")[0], ready].filter(Boolean).join(" · ");
  return html`
    <span class="lines">
      <span class="line">
        <span class="title clip" title=${node.name}>${name.split("/").at(-1)}</span>
        <span class="tag optional">${port}</span>
      </span>
      <span class="line">
        <span class="muted clip grow">${about}</span>
        ${tls && html`<${Icon} name="lock" label=${tls} />`}
        ${reply && html`<${Icon} name="error" label=${reply.because} />`}
      </span>
    </span>
  `;
}

/** @param {{ node: ObjectNode }} props */
function UnattachedContent({ node: { object, unattached, severity } }) {
  const [kind, name] = splitOnce(object, " ");
  return html`
    <span class="lines">
      <span class="line">
        <span class="title clip">${name}</span>
        <span class="tag">${kind}</span>
        <span class="grow" />
        <${Badge} tone=${severity}>${unattached?.reason}<//>
      </span>
      <span class="line"><span class="muted clip"><${Text} text=${unattached?.message ?? ""} /></span></span>
    </span>
  `;
}

const CONTENTS = {
  gateway: GatewayContent,
  listener: ListenerContent,
  rule: RuleContent,
  backend: BackendContent,
  object: UnattachedContent,
};

/** @param {{ node: Node, reply?: Reply, path?: Path, series?: Series, isRepeated: boolean, hasEndpoints: boolean }} props */
export function NodeContent(props) {
  return html`<${CONTENTS[props.node.kind]} ...${props} />`;
}

/**
 * A response of the Gateway itself.
 * @param {{ reply: Reply }} props
 */
export function ReplyContent({ reply: { short, because, isFault } }) {
  return html`
    <${Icon} name=${isFault ? "error" : "reply"} />
    <span class="lines">
      <span class="line"><span class="title clip">${short}</span></span>
      <span class="line"><span class="muted clip" title=${because}><${Text} text=${because} /></span></span>
    </span>
  `;
}

/** @param {{ node: BackendNode, reply?: Reply, down?: number }} props */
export function EndpointsContent({ node: { backend }, reply, down = 0 }) {
  const { endpoints = [] } = backend;
  const [title, detail] = reply
    ? ["None ready", `responds ${reply.short}`]
    : backend.endpoints
      ? [health(endpoints.length, down), `${endpoints[0] ?? ""}${endpoints.length > 1 ? ` +${endpoints.length - 1}` : ""}`]
      : ["Unknown", "no EndpointSlice"];
  return html`
    <span class="lines">
      <span class="line">
        <span class="clip">${title}</span>
        <span class="dots">${endpoints.slice(0, 6).map((_, index) => html`<i class=${index < down ? "down" : ""} />`)}</span>
      </span>
      <span class="line"><span class="muted clip" title=${reply?.because ?? detail}>${detail}</span></span>
    </span>
  `;
}
