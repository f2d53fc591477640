// Shows what applies to a request or a rule: settings with their origins, guards, limits and backends.
import { PROTECTIONS, ownOrigin, percent } from "../lib/format.js";
import { html } from "../lib/html.js";
import { backendId, objectId } from "../lib/selection.js";
import { Badge, List, Section, Text } from "../parts/basics.js";

/** @import { Update, View } from "../lib/location.js" */
/** @import { Graph } from "../topology/graph.js" */
/** @import { Answer, Applied, Limit, Setting, Share } from "../types.js" */

/**
 * What all tabs of the panel get.
 * @typedef {{ graph: Graph, view: View, update: Update, select: (id: string) => void, revision: string }} Context
 */

/** @type {Record<string, string>} */
const LEVELS = { gateway: "Gateway", listenerSet: "ListenerSet" };

/**
 * Returns `500 BackendNotFound`, `301` or `dropped`.
 * @param {Answer} answer
 */
export const shortAnswer = ({ status, reason }) => [status ?? "dropped", reason].filter(Boolean).join(" ");

/**
 * A name that selects its object.
 * @param {{ context: Context, kind: string, name: string }} props
 */
export function ObjectLink({ context, kind, name }) {
  const object = `${kind} ${name}`;
  return html`<button class="link" title=${object} onClick=${() => context.select(objectId(object))}>${name}</button>`;
}

/** @param {{ lines: string[] }} props */
export function Lines({ lines }) {
  return lines.map((line) => html`<p class="value">${line}</p>`);
}

/** @param {{ context: Context, kind: string, settings: Setting[] }} props */
function Settings({ context, kind, settings }) {
  const link = (/** @type {string} */ name) => html`<${ObjectLink} context=${context} kind=${kind} name=${name} />`;
  const item = (/** @type {Setting} */ { name, description, policy, level, isEnforced, overrides }) => html`
    <p class="row"><strong class="mono">${name}</strong>${isEnforced && html`<${Badge} icon="lock">enforced<//>`}</p>
    <${Lines} lines=${description} />
    <p class="muted">
      ${policy ? html`from ${link(policy)} on the ${LEVELS[level] ?? level}` : `from ${ownOrigin(level)}`}
      ${overrides?.map((other, index) => html`, ${index === 0 && "overrides "}${link(other)}`)}
    </p>
  `;
  return html`<${List} items=${settings}>${item}<//>`;
}

/** @param {{ context: Context, settings?: Setting[] }} props */
export function TrafficSettings({ context, settings = [] }) {
  const list = html`<${Settings} context=${context} kind="TrafficPolicy" settings=${settings} />`;
  return settings.length > 0 && html`<${Section} title="Settings">${list}<//>`;
}

/** @param {{ context: Context, limits?: Limit[] }} props */
export function Limits({ context, limits }) {
  const item = (/** @type {Limit} */ { name, description, policy, target }) => html`
    <p class="row"><strong class="mono">${name}</strong></p>
    <${Lines} lines=${description} />
    <p class="muted">from <${ObjectLink} context=${context} kind="RateLimitPolicy" name=${policy} /> on ${target}</p>
  `;
  return limits && html`<${Section} title="Rate limits"><${List} items=${limits}>${item}<//><//>`;
}

/** @param {{ context: Context, gateway: string, shares: Share[] }} props */
export function Backends({ context, gateway, shares }) {
  const all = shares.flatMap((share) => (share.fallback ? [share, share.fallback] : [share]));
  const item = (/** @type {Share} */ share) => {
    const { backend, answer, endpoints, forwarded, settings } = share;
    const more = endpoints && endpoints.length > 8 ? ` and ${endpoints.length - 8} more` : "";
    const part = share.usesFallback ? 0 : share.percent;
    const notes = [
      share.usesFallback && "no endpoint is ready, so the standby gets the requests",
      ...(share.filters ?? []),
      forwarded?.host && `forwarded with host ${forwarded.host}`,
      forwarded?.path && `forwarded with path ${forwarded.path}`,
      share.sessionPersistence && `session persistence: ${share.sessionPersistence}`,
      share.picker && `picker: ${share.picker.backend}, ${share.picker.description}`,
      share.proxyProtocol && `PROXY protocol: ${share.proxyProtocol}`,
    ];
    return html`
      <p class="row">
        ${
          backend
            ? html`<button class="link strong" onClick=${() => context.select(backendId(gateway, backend))}>${backend}</button>`
            : html`<strong>invalid reference</strong>`
        }
        ${Boolean(share.tls) && html`<${Badge} icon="lock">TLS<//>`}
        <span class="grow" />
        <span class="muted">${shares.includes(share) ? `weight ${share.weight}` : "standby"}</span>
        <span class="meter"><i style=${{ width: `${part}%` }} /></span>
        <span class="share">${percent(part)}</span>
      </p>
      ${
        answer
          ? html`<p class="failed">${shortAnswer(answer)}: <${Text} text=${answer.because} /></p>`
          : html`<p class="muted">${endpoints ? endpoints.slice(0, 8).join(", ") + more : "endpoints unknown"}</p>`
      }
      <${Lines} lines=${notes.filter(Boolean)} />
      ${settings && html`<${Settings} context=${context} kind="BackendPolicy" settings=${settings} />`}
    `;
  };
  return shares.length > 0 && html`<${Section} title="Backends"><${List} items=${all}>${item}<//><//>`;
}

/**
 * The effective policy of a rule, a listener or a backend.
 * @param {{ context: Context, policy: Applied }} props
 */
export function Policy({ context, policy: { access, limits, settings, backends, filters } }) {
  const link = (/** @type {string} */ kind, /** @type {string} */ name) =>
    html`<${ObjectLink} context=${context} kind=${kind} name=${name} />`;
  const guard = (
    /** @type {NonNullable<Applied["access"]>["policies"][number]} */ { policy, replacedBy, isAudit, checks },
  ) => html`
    <p class="row">${link("AccessPolicy", policy)}${isAudit && html`<${Badge} tone="warning">audit<//>`}</p>
    ${replacedBy && html`<p class="muted">replaced by ${link("AccessPolicy", replacedBy)}</p>`}
    ${!replacedBy && html`<${Lines} lines=${checks} />`}
  `;
  const tone = access?.protection === "closed" ? "error" : access?.protection === "open" ? "plain" : "good";
  const isEmpty = !access && !limits && settings.length + backends.length + filters.length === 0;
  return html`
    ${
      access &&
      html`<${Section} title="Guards" aside=${html`<${Badge} tone=${tone}>${PROTECTIONS[access.protection]}<//>`}>
      ${access.unmet && html`<p class="failed">${link("AccessPolicy", access.unmet)} ${access.cause ?? "is required, and is not in force"}</p>`}
      ${access.policies.length > 0 && html`<${List} items=${access.policies}>${guard}<//>`}
    <//>`
    }
    <${Limits} context=${context} limits=${limits} />
    <${TrafficSettings} context=${context} settings=${settings} />
    ${backends.map(
      (it) => html`
        <${Section} title="Backend settings" aside=${html`<span class="muted">${it.backend}</span>`}>
          <${Settings} context=${context} kind="BackendPolicy" settings=${it.settings} />
        <//>
      `,
    )}
    ${
      filters.length > 0 &&
      html`<${Section} title="HTTPFilters">
      <${List} items=${filters}>${(/** @type {string} */ name) => link("HTTPFilter", name)}<//>
    <//>`
    }
    ${isEmpty && html`<${Section} title="Policies"><p class="muted">No policy applies.</p><//>`}
  `;
}
