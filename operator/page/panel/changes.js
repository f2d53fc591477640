// The tab with the differences of `postern diff`. Each one loads the request that shows it.
import { PROTECTIONS, classes, count, ownOrigin } from "../lib/format.js";
import { html } from "../lib/html.js";
import { Badge, Empty, List, Loading, Message, Text, Unexamined } from "../parts/basics.js";
import { hostLabel } from "../topology/nodes.js";
import { RequestButton } from "./explanation.js";

/** @import { Result } from "../lib/queries.js" */
/** @import { Diff, Example, GatewayChanges, Headline, Limit, Reach, Sample, Setting, Taken } from "../types.js" */
/** @import { Context } from "./policy.js" */

/**
 * A difference of any kind.
 * @typedef {object} Difference
 * @property {string} gateway
 * @property {string} title
 * @property {string[]} removed
 * @property {string[]} added
 * @property {string} [note]
 * @property {string} [warning]
 * @property {Example[]} examples
 */

/**
 * Returns the warning about a change that leaves requests unguarded, no longer makes clients log in, or may admit more.
 * @param {Headline} change
 */
function warningOf({ old, new: now, exempted, mayAdmitMore }) {
  if (now === "open" && old !== now) return old ? "less protected" : "new and unguarded";
  if (old === "login" && (now === "restricted" || now === "external")) return "no login any more";
  if (exempted) return "newly exempt requests";
  return old && mayAdmitMore ? "may admit more" : undefined;
}

/**
 * Describes a rule by its backends or its response, and by the further parts that the other version lacks.
 * @param {Taken} taken
 * @param {Taken} other
 */
function describeTaken({ by, answer }, other) {
  const hasSameParts = answer.every((part) => other.answer.includes(part)) && other.answer.every((part) => answer.includes(part));
  const parts = answer.filter((part, index) => index === 0 || hasSameParts || !other.answer.includes(part));
  return [[by, parts.join("; ")].filter(Boolean).join(": ")];
}

/**
 * Sums up the changes in which only a generated rule comes or goes.
 * @param {GatewayChanges["changes"]} changes
 */
function describeFolded(changes) {
  const folded = changes.filter((change) => change.isFolded);
  const examples = folded.flatMap((change) => change.examples);
  return folded.length > 0 ? [{ title: "Generated rules come or go", removed: [], added: [], examples }] : [];
}

/**
 * Describes a setting, with its whole value if the other version has the same description.
 * @param {Setting} [setting]
 * @param {Setting} [other]
 */
function describeSetting(setting, other) {
  if (!setting) return ["not set"];
  const text = setting.description.join("; ");
  const value = text === other?.description.join("; ") ? JSON.stringify(setting.value) : text;
  return [`${value}, from ${setting.policy ?? ownOrigin(setting.level)}`];
}

/** @param {Limit} [limit] */
const describeLimit = (limit) => [limit ? `${limit.description.join("; ")}, from ${limit.policy}` : "no limit"];

/** @param {Reach & { backends?: string[] }} reach */
function describeReach({ rules, backends = [], isForUnmatchedRequests, example }) {
  const few = (/** @type {string[]} */ names, /** @type {string} */ noun) => (names.length > 3 ? [count(names.length, noun)] : names);
  const named = [...few(backends, "backend"), ...few(rules, "rule")];
  const all = isForUnmatchedRequests ? [...named, "requests that match no rule"] : named;
  return { note: all.length > 0 ? `for ${all.join(", ")}` : undefined, examples: example ? [example] : [] };
}

/**
 * Returns the differences in the order of the command line.
 * @param {GatewayChanges[]} gateways
 * @returns {Difference[]}
 */
export function listDifferences(gateways) {
  return gateways.flatMap(({ gateway, access = [], trust = [], listeners = [], changes, settings = [], limits = [], others = [], undecided = [] }) =>
    [
      ...access.map((it) => ({
        title: "Protection",
        warning: warningOf(it),
        removed: it.old ? [PROTECTIONS[it.old], ...it.removed] : it.removed,
        added: [PROTECTIONS[it.new], ...it.added],
        ...describeReach(it),
      })),
      ...trust.map(({ subject, summary, removed, added }) => ({
        title: `Trust: ${subject}`,
        note: summary,
        removed,
        added,
        examples: [],
      })),
      ...others.map(({ subject, summary, removed, added }) => ({ title: `Change of ${subject}`, note: summary, removed, added, examples: [] })),
      ...listeners.map((it) => ({
        title: `Listener for port ${it.port}, ${hostLabel(it.hostname)}`,
        removed: it.old ?? ["no listener"],
        added: it.new ?? ["no listener"],
        examples: [],
      })),
      ...changes.filter((it) => !it.isFolded).map((it) => ({
        title: it.hostname === "*" ? "Routing" : `Routing of ${it.hostname}`,
        removed: describeTaken(it.old, it.new),
        added: describeTaken(it.new, it.old),
        note: it.because,
        examples: it.examples,
      })),
      ...describeFolded(changes),
      ...settings.map((it) => ({
        title: `Setting ${it.name}`,
        removed: describeSetting(it.old, it.new),
        added: describeSetting(it.new, it.old),
        ...describeReach(it),
      })),
      ...limits.map((it) => ({
        title: `Rate limit ${it.name}`,
        removed: [...describeLimit(it.old), ...(it.removed ?? [])],
        added: [...describeLimit(it.new), ...(it.added ?? [])],
        ...describeReach(it),
      })),
      ...undecided.map((it) => ({
        title: `Not compared: port ${it.port}, ${hostLabel(it.hostname)}`,
        removed: [],
        added: [],
        note: `some requests were not compared, since ${it.because}`,
        examples: [],
      })),
    ].map((difference) => ({ gateway, ...difference })),
  );
}

/**
 * @param {Example} example
 * @returns {Sample}
 */
function sampleOf({ request, connection }) {
  if (request) return request;
  const [port, transport = "tcp"] = String(connection?.port).split("/");
  const name = connection?.serverName;
  return { method: "GET", url: name === undefined ? `${transport}://:${port}` : `tls://${name}:${port}` };
}

/** @param {{ context: Context, differences: Difference[], diff: Result<Diff> }} props */
export function Changes({ context, differences, diff: { data, error } }) {
  if (error) return html`<div class="section"><${Message} notice=${{ severity: "error", fact: error }} /></div>`;
  if (!data) return html`<${Loading} label="Comparing the versions" />`;
  const doubts = data.undecided ?? [];
  const caveat = doubts.length > 0 && html`<div class="section">${doubts.map((it) => html`<${Message} notice=${it} />`)}</div>`;
  if (differences.length === 0) {
    if (data.unexamined) return html`<${Unexamined} title="Nothing was compared" why=${data.unexamined} />`;
    if (caveat) return caveat;
    return html`<${Empty} icon="ok" title="No differences"><p>Both versions handle every request in the same way.</p><//>`;
  }
  const names = new Set([...context.graph.gateways.map((it) => it.gateway.name), ...differences.map((it) => it.gateway)]);
  const item = (/** @type {Difference} */ { gateway, title, removed, added, note, warning, examples }) => {
    const load = (/** @type {Sample} */ sample) =>
      html`<${RequestButton} context=${context} sample=${sample} gateway=${names.size > 1 ? gateway : ""} />`;
    return html`
      <article class=${classes("difference", warning && "weaker")}>
        <p class="row">
          <strong>${title}</strong>${warning && html`<${Badge} tone="warning" icon="warning">${warning}<//>`}
          <span class="grow" />${names.size > 1 && html`<span class="muted">${gateway}</span>`}
        </p>
        ${removed.map((line) => html`<del>${line}</del>`)} ${added.map((line) => html`<ins>${line}</ins>`)}
        ${note && html`<p class="muted"><${Text} text=${note} /></p>`}
        ${examples.length > 0 && html`<${List} class="examples" items=${examples.map(sampleOf)} first=${3}>${load}<//>`}
      </article>
    `;
  };
  return html`${caveat}<${List} class="differences" items=${differences}>${item}<//>`;
}
