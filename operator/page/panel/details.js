// The tab with the details of the selected node.
import { splitOnce } from "../lib/format.js";
import { html } from "../lib/html.js";
import { asRequest } from "../lib/location.js";
import { useQuery } from "../lib/queries.js";
import { Badge, Empty, List, Loading, Message, Section, Text } from "../parts/basics.js";
import { Icon } from "../parts/icon.js";
import { Backends, Lines, Policy } from "./policy.js";
import { ProblemMessage } from "./problems.js";
import { LiveTraffic } from "./traffic.js";

/** @import { Result } from "../lib/queries.js" */
/** @import { Node } from "../topology/graph.js" */
/** @import { Details, Problem, Traffic } from "../types.js" */
/** @import { Context } from "./policy.js" */

/**
 * Returns how the server is asked about a node.
 * @param {Node} node
 */
function selectionOf(node) {
  const { object } = node;
  if (node.kind === "object") return { object };
  const gateway = node.gateway.name;
  if (node.kind === "gateway") return { object, gateway };
  if (node.kind === "backend") return { object, gateway, backend: node.name };
  const listener = node.listener.name;
  if (node.kind === "listener") return { object, gateway, listener };
  const { route, rule, match, hostname } = node.rule;
  return { object, gateway, listener, route, rule, match, hostname };
}

/**
 * Returns what a node is, and its name.
 * @param {Node} node
 */
function titleOf(node) {
  const [kind, name] = splitOnce(node.object, " ");
  if (node.kind === "listener") return [`Listener of ${node.object}`, node.listener.name];
  if (node.kind === "backend") return [kind, node.name];
  if (node.kind !== "rule") return [kind, name];
  const hasRules = node.rule.rule !== undefined && kind !== "Ingress";
  return [`${kind} on listener ${node.listener.name}`, hasRules ? `${name} rule ${node.rule.rule}` : name];
}

/** @param {{ context: Context, node?: Node, traffic?: Result<Traffic> }} props */
export function DetailsTab({ context, node, traffic }) {
  /** @type {Result<Details>} */
  const { data, error, isPending } = useQuery("details", node ? context.revision : "", node && selectionOf(node));
  if (!node && context.view.select) {
    return html`<${Empty} icon="note" title="The selection is gone"><p>It was removed, renamed or moved.</p><//>`;
  }
  if (!node) {
    return html`
      <${Empty} icon="gateway" title="Select something">
        <p>Choose a Gateway, listener, rule or backend to see its conditions, its findings and the policies in force.</p>
      <//>
    `;
  }
  const [kind, name] = titleOf(node);
  const gateway = node.kind === "object" || context.graph.gateways.length < 2 ? "" : node.gateway.name;
  const example = data?.example;
  return html`
    <div class="details" aria-busy=${isPending}>
      <div class="details-head">
        <p class="muted">${kind}</p>
        <h2>${name}</h2>
        ${data?.origin && html`<p class="origin"><${Icon} name="file" label="file and line" />${data.origin}</p>`}
        ${
          example &&
          html`<button class="button" onClick=${() => context.update(asRequest(example, gateway))}>
          Explain a request for it<${Icon} name="arrow" />
        </button>`
        }
      </div>
      ${error && html`<${Section} title="Details"><${Message} notice=${{ severity: "error", fact: error }} /><//>`}
      ${data && html`<${Body} context=${context} node=${node} details=${data} traffic=${traffic} />`}
      ${!data && !error && html`<${Loading} label="Loading" />`}
    </div>
  `;
}

/** @param {{ context: Context, node: Node, details: Details, traffic?: Result<Traffic> }} props */
function Body({ context, node, details: { conditions, facts, backends, policy }, traffic }) {
  const isHealthy = conditions.every((it) => it.isHealthy);
  const findings = node.kind === "rule" ? context.graph.issuesOfRule(node.rule) : context.graph.issuesOf(node.object);
  // Findings say why most routes are not attached.
  const unattached = node.kind === "object" && findings.length === 0 && node.unattached;
  const finding = (/** @type {Problem} */ problem) => html`<${ProblemMessage} problem=${problem} />`;
  const condition = (/** @type {Details["conditions"][number]} */ { part, type, status, reason, message, isHealthy }) => html`
    <p class="row">
      <${Icon} name=${isHealthy ? "ok" : "error"} label=${isHealthy ? "healthy" : "unhealthy"} />
      <strong title=${type}>${type.replace("postern.dev/", "")}</strong><span class="muted clip grow" title=${part}>${part}</span>
      <${Badge} tone=${isHealthy ? "plain" : "error"} title=${message}>${isHealthy ? status : `${status}: ${reason}`}<//>
    </p>
    ${!isHealthy && !findings.some((it) => it.fact.endsWith(message)) && html`<p><${Text} text=${message} /></p>`}
  `;
  const conditionList =
    conditions.length > 0 && html`<${Section} title="Conditions"><${List} items=${conditions}>${condition}<//><//>`;
  const gateway = node.kind === "object" ? "" : node.gateway.name;
  return html`
    ${findings.length > 0 && html`<${Section} title="Findings"><${List} class="messages" items=${findings}>${finding}<//><//>`}
    ${unattached && html`<div class="section"><${Message} notice=${{ ...unattached, fact: unattached.message }} /></div>`}
    ${!isHealthy && conditionList}
    ${traffic && (node.kind === "rule" || node.kind === "gateway") && html`<${LiveTraffic} node=${node} traffic=${traffic} />`}
    ${
      facts.length > 0 &&
      html`<${Section} title="Configuration">
      <dl class="facts">
        ${facts.map(([label, lines]) => html`<dt>${label}</dt><dd><${Lines} lines=${lines} /></dd>`)}
      </dl>
    <//>`
    }
    ${node.kind === "backend" && html`<${Endpoints} endpoints=${node.backend.endpoints} findings=${findings} />`}
    <${Backends} context=${context} gateway=${gateway} shares=${backends} />
    ${policy && node.kind === "listener" && html`<p class="aside muted">For requests that match no rule:</p>`}
    ${policy && html`<${Policy} context=${context} policy=${policy} />`} ${isHealthy && conditionList}
  `;
}

/** @param {{ endpoints?: string[], findings: Problem[] }} props */
function Endpoints({ endpoints, findings }) {
  const down = findings.flatMap((it) => it.down);
  const item = (/** @type {string} */ address) =>
    html`<span class="mono">${address}</span> ${down.includes(address) && html`<${Badge} tone="error">down<//>`}`;
  return html`
    <${Section} title="Endpoints">
      ${
        !endpoints
          ? html`<p class="muted">Unknown: no EndpointSlice of this backend could be read.</p>`
          : endpoints.length === 0
            ? html`<p class="failed">No endpoint is ready.</p>`
            : html`<${List} items=${endpoints} first=${12}>${item}<//>`
      }
    <//>
  `;
}
