// The tab that explains a request, in the order in which the Gateway handles it.
import { useState } from "preact/hooks";
import { classes, count, integer, percent } from "../lib/format.js";
import { html } from "../lib/html.js";
import { asRequest } from "../lib/location.js";
import { listenerId } from "../lib/selection.js";
import { Badge, Empty, List, Loading, Message, More, Section, Text } from "../parts/basics.js";
import { Icon } from "../parts/icon.js";
import { hostLabel } from "../topology/nodes.js";
import { Backends, Limits, Lines, ObjectLink, TrafficSettings, shortAnswer } from "./policy.js";

/** @import { Result } from "../lib/queries.js" */
/** @import { Tone } from "../parts/basics.js" */
/** @import { Candidate, Explained, Notice, Outcome, Outcomes, Sample, Shortlist, Step } from "../types.js" */
/** @import { Context } from "./policy.js" */

/** How many candidates are listed at first. */
const FEW = 8;

/** @type {Record<string, [string, Tone]>} */
const VERDICTS = {
  exempt: ["exempt", "warning"],
  replaced: ["replaced", "plain"],
  audit: ["audit", "plain"],
  notReached: ["not reached", "plain"],
  admitted: ["admitted", "good"],
  dependsOnAddress: ["depends on the address", "warning"],
  dependsOnService: ["depends on the service", "warning"],
  answeredByLogin: ["answered by the login", "good"],
  credentialsRequired: ["credentials required", "error"],
  refused: ["refused", "error"],
};

/** @type {Notice} */
const PARTIAL = {
  severity: "warning",
  fact: "the link has left out the request's query, headers or claims, because they can contain credentials",
  hint: "enter them again",
};

/** @type {Record<string, string>} */
const ASSUMPTIONS = {
  dependsOnAddress: "if a guard admits the client's address",
  dependsOnService: "if the authorization service admits it",
};

/** @type {Record<string, string>} */
const FIELDS = { "--client": "Client address", "--user": "Signed in as", "--claim": "Token claims" };

/**
 * Replaces the advice to set an option of `postern route` with the field of the request box that stands for it.
 * @param {string} text
 */
const withFields = (text) =>
  text.replace(/\bset (--\w+(?: or --\w+)?) to /g, (_, /** @type {string} */ options) => {
    const fields = options.split(" or ").map((option) => `“${FIELDS[option] ?? option}”`);
    return `fill in ${fields.join(" or ")} to `;
  });

/** @param {{ context: Context, examples: Sample[], outcomes: Result<Outcomes> }} props */
export function Explanation({ context, examples, outcomes: { data, error, isPending } }) {
  const [showsBefore, setShowsBefore] = useState(false);
  if (!context.view.url.trim()) return html`<${Suggestions} context=${context} examples=${examples} />`;
  if (error) return html`<${Section} title="Request"><${Message} notice=${{ severity: "error", fact: error }} /><//>`;
  if (!data) return html`<${Loading} label="Explaining" />`;
  const { now, before } = data;
  const side = (/** @type {string} */ label, /** @type {Outcome} */ outcome, /** @type {boolean} */ isBefore) => html`
    <button class="side" data-side=${label} aria-pressed=${showsBefore === isBefore} onClick=${() => setShowsBefore(isBefore)}>
      <span class="side-label">${label}</span>
      <${Summary} outcome=${outcome} />
    </button>
  `;
  const shown = before && showsBefore ? before : now;
  return html`
    <div class="explanation" aria-busy=${isPending}>
      ${context.view.partial && html`<div class="section"><${Message} notice=${PARTIAL} /></div>`}
      <div class="outcomes" role="status">
        ${before ? [side("Before", before, true), side("After", now, false)] : html`<${Summary} outcome=${now} />`}
      </div>
      ${shown.error?.hint && html`<${Hint} context=${context} hint=${shown.error.hint} />`}
      ${shown.explained && html`<${Steps} context=${context} ...${shown} />`}
    </div>
  `;
}

/**
 * What to do about an error. Where the command line offers `--gateway` options, the page offers buttons.
 * @param {{ context: Context, hint: string }} props
 */
function Hint({ context, hint }) {
  const choice = (/** @type {RegExpExecArray} */ [, gateway]) => html`
    <button class="suggestion" onClick=${() => context.update({ gateway })}>
      <span class="request-text">${gateway}</span><${Icon} name="arrow" />
    </button>
  `;
  const choices = [...hint.matchAll(/`--gateway ([^`]+)`/g)].map(choice);
  if (choices.length > 0) return html`<${Section} title="Choose a Gateway">${choices}<//>`;
  return html`<${Section} title="Fix"><${Text} text=${hint} /><//>`;
}

/** @param {{ context: Context, examples: Sample[] }} props */
function Suggestions({ context, examples }) {
  const suggestion = (/** @type {Sample} */ sample) => html`<${RequestButton} context=${context} sample=${sample} />`;
  return html`
    <${Empty} icon="search" title="Explain a request">
      <p>Type a URL to see which rule takes it and why, what each guard decides, and what the backend receives.</p>
      <p>Nothing is sent.</p>
    <//>
    ${examples.length > 0 && html`<${Section} title="Try one">${examples.map(suggestion)}<//>`}
    <${Section} title="Other protocols">
      <p class="muted">Use <code>tcp://:5432</code>, <code>udp://:53</code> or <code>tls://db.example.com</code>.</p>
    <//>
  `;
}

/**
 * Shows a request, and puts it into the request box when it is clicked.
 * @param {{ context: Context, sample: Sample, gateway?: string }} props
 */
export function RequestButton({ context, sample, gateway }) {
  const { method, url, headers = {}, caveat } = sample;
  return html`
    <button class="suggestion" onClick=${() => context.update(asRequest(sample, gateway))}>
      <span class="request-text">
        <span>${url.startsWith("http") && html`<b>${method}</b>${" "}`}${url}</span>
        ${Object.entries(headers).map(([name, value]) => html`<span class="muted">${name}: ${value}</span>`)}
        ${caveat && html`<span class="muted">${caveat}</span>`}
      </span>
      <${Icon} name="arrow" />
    </button>
  `;
}

/**
 * Returns the tone, the title and the reason of an outcome.
 * @param {Outcome} outcome
 * @returns {["good" | "error" | "note", string, string]}
 */
function summarize({ explained, error }) {
  if (!explained) return ["note", "Cannot be explained", error?.fact ?? ""];
  const { refused, answer, replaced, location, isServed, backends } = explained;
  if (refused) return ["error", "No response", refused];
  if (answer) {
    const reason = replaced
      ? `${answer.because}; TrafficPolicy ${replaced.policy} replaces the ${replaced.status} with ${replaced.with}`
      : location
        ? `location ${location}`
        : answer.because;
    return [isServed ? "good" : "error", answer.status ? `Responds ${shortAnswer(answer)}` : "Dropped", reason];
  }
  const used = backends.filter((it) => it.weight > 0);
  const names = used.filter((it) => !it.answer).map((it) => it.backend);
  const others = used.flatMap(({ answer, percent: part }) =>
    answer ? `${percent(part)} ${answer.status ? "get" : "are"} ${shortAnswer(answer)}: ${answer.because}` : [],
  );
  const fails = used.some(({ answer }) => answer && (answer.status ?? 500) >= 400);
  return [fails ? "error" : "good", fails ? "Partly forwarded" : "Forwarded", [`to ${names.join(", ")}`, ...others].join("; ")];
}

/** @param {{ outcome: Outcome }} props */
function Summary({ outcome }) {
  const [tone, title, reason] = summarize(outcome);
  const winner = outcome.explained?.winner?.name;
  const assumption = ASSUMPTIONS[outcome.explained?.access?.verdict ?? ""];
  return html`
    <span class="outcome ${tone}">
      <${Icon} name=${tone === "good" ? "ok" : tone} />
      <span>
        <strong class="outcome-title">${title}</strong>
        <span class="outcome-reason"><${Text} text=${withFields(reason)} /></span>
        ${winner && html`<span class="muted">by <span class="winner">${winner}</span></span>`}
        ${assumption && html`<span class="assumption">${assumption}</span>`}
      </span>
    </span>
  `;
}

/** @param {Step} step */
function describeStep({ step, removes, sets, host, path }) {
  const title = step.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  const parts = Object.entries({ removes: removes?.join(", "), sets: sets?.join(", "), path, host });
  const changes = parts.filter(([, value]) => value).map((part) => part.join(" "));
  return changes.length > 0 ? `${title}: ${changes.join("; ")}` : title;
}

/** @param {{ context: Context, explained: Explained, shortlist: Shortlist } & Outcome} props */
function Steps({ context, explained, shortlist }) {
  const { steps = [], assumptions = [], backendRequest: sent } = explained.trace ?? {};
  const { gateway = "", listener, access, filters, settings, timeouts = [], retry, responseHeaders, cache } = explained;
  const guard = (/** @type {NonNullable<Explained["access"]>["policies"][number]} */ { policy, verdict, status, because }) => {
    const [label, tone] = VERDICTS[verdict] ?? [verdict, "plain"];
    const consequence = verdict === "audit" ? `, would refuse with ${status}` : verdict === "refused" ? ` with ${status}` : "";
    return html`
      <p class="row" data-verdict=${verdict}>
        <${ObjectLink} context=${context} kind="AccessPolicy" name=${policy} /><span class="grow" />
        <${Badge} tone=${tone}>${label}${status && consequence}<//>
      </p>
      ${because && html`<p class="muted"><${Text} text=${withFields(because)} /></p>`}
    `;
  };
  const lines = (/** @type {string} */ title, /** @type {string[]} */ lines) =>
    lines.length > 0 && html`<${Section} title=${title}><${Lines} lines=${lines} /><//>`;
  const changes = Object.entries(responseHeaders ?? {});
  return html`
    <div class="steps">
      ${
        listener &&
        html`<${Section} title="Listener">
        <p class="row">
          <button class="link strong" onClick=${() => context.select(listenerId(gateway, listener.name))}>
            ${listener.name}
          </button>
          <span class="muted">${listener.protocol} ${listener.port}, ${hostLabel(listener.hostname)}, Gateway ${gateway}</span>
        </p>
        ${listener.clientCertificate && html`<p class="muted">client certificate ${listener.clientCertificate}</p>`}
        <${Lines} lines=${listener.filters ?? []} />
      <//>`
      }
      ${shortlist.total > 0 && html`<${Candidates} context=${context} explained=${explained} shortlist=${shortlist} />`}
      ${access && html`<${Section} title="Guards"><${List} items=${access.policies}>${guard}<//><//>`}
      <${Limits} context=${context} limits=${explained.limits} />
      ${lines("Filters", filters)}
      ${cache && lines("Cache", [cache.summary])}
      ${lines("Cache key", cache?.key.map((part) => part.join(": ")) ?? [])}
      ${
        sent &&
        html`<${Section} title="The backend receives">
        <pre class="wire"><b>${sent.method}</b> ${sent.target}${sent.headers.map(
          ([name, value]) => html`${"\n"}<span class="muted">${name}:</span> ${value}`,
        )}</pre>
        ${explained.backends.length > 1 && html`<p class="muted small">For the first backend that can be reached.</p>`}
      <//>`
      }
      <${Backends} context=${context} gateway=${gateway} shares=${explained.backends} />
      ${lines("Timeouts and retries", retry ? [...timeouts, `retry: ${retry}`] : timeouts)}
      <${TrafficSettings} context=${context} settings=${settings} />
      ${lines(
        "Response headers",
        changes.map(([name, values]) => (values.length > 0 ? `${name}: ${values.join(", ")}` : `${name} is removed`)),
      )}
      ${lines("Steps", steps.map(describeStep))}
      ${lines("Assumed", assumptions)}
    </div>
  `;
}

/**
 * Lists the candidates in order of precedence. Of many, it begins with the most relevant ones.
 * @param {{ context: Context, explained: Explained, shortlist: Shortlist }} props
 */
function Candidates({ context, explained, shortlist: { total, places } }) {
  const { candidates, winner, request, connection, gateway = "", listener } = explained;
  const [more, setMore] = useState(0);
  // Of hundreds, the rules that do not match are rarely of interest while there is one that does.
  const first = winner && total > 4 * FEW ? candidates.filter((it) => it.outcome !== "mismatch").length + 2 : FEW;
  const shown = places.slice(0, Math.min(first, FEW) + more).sort(([one], [other]) => one - other);
  const noun = request ? "request" : String(connection?.port).endsWith("/udp") ? "datagram" : "connection";
  const select = (/** @type {Candidate} */ { name, hostname }) => {
    const node = context.graph.nodes.get(listenerId(gateway, listener?.name ?? ""));
    const found =
      node?.kind === "listener" && node.rules.find(({ rule }) => rule.candidate === name && rule.hostname === hostname);
    if (found) context.select(found.id);
  };
  const item = (/** @type {[number, number]} */ [index, position]) => {
    const { name, hostname, conditions, outcome, because = "" } = candidates[index];
    const beats = winner?.beatsTheNextOn ? `, and beats the next candidate on ${winner.beatsTheNextOn}` : "";
    const verdicts = { matched: `takes the ${noun}${beats}`, outranked: `matches, loses on ${because}`, mismatch: because };
    return html`
      <li class=${classes("candidate", outcome)}>
        <span class="position">${integer(position + 1)}</span>
        <div>
          <button class="link candidate-name" onClick=${() => select(candidates[index])}>${name}</button>
          <p class="small muted">${[hostname !== "*" && hostname, conditions].filter(Boolean).join(", ")}</p>
          <p class="verdict">${verdicts[outcome]}</p>
        </div>
        <${Icon} name=${outcome === "mismatch" ? "x" : "check"} />
      </li>
    `;
  };
  const aside = html`<span class="muted">${count(total, "rule")}, in order of precedence</span>`;
  const hidden = candidates.length - shown.length;
  return html`
    <${Section} title="Candidates" aside=${aside}>
      <ol class="candidates">
        ${shown.map(item)}
      </ol>
      ${hidden > 0 && html`<${More} hidden=${hidden} shown=${more} onMore=${setMore} />`}
      ${hidden === 0 && total > shown.length && html`<p class="muted more">Run <code>postern route</code> to list all.</p>`}
    <//>
  `;
}
