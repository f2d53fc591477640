// Small components that many parts of the page use.
import { useState } from "preact/hooks";
import { integer } from "../lib/format.js";
import { html } from "../lib/html.js";
import { Icon } from "./icon.js";

/** @import { ComponentChildren } from "preact" */
/** @import { Notice } from "../types.js" */
/** @import { IconName } from "./icon.js" */

/** @typedef {"good" | "error" | "warning" | "note" | "accent" | "change" | "plain"} Tone */

/** How many items of a long list are added at a time. */
const PAGE = 50;

/**
 * A message of the server, in which backticks enclose names.
 * @param {{ text: string }} props
 */
export function Text({ text }) {
  return text.split(/`([^`]+)`/).map((part, index) => (index % 2 ? html`<code>${part}</code>` : part));
}

/** @param {{ tone?: Tone, icon?: IconName, title?: string, children: ComponentChildren }} props */
export function Badge({ tone = "plain", icon, title, children }) {
  return html`<span class="badge ${tone}" title=${title}>${icon && html`<${Icon} name=${icon} />`}${children}</span>`;
}

/** @param {{ title: string, aside?: ComponentChildren, children: ComponentChildren }} props */
export function Section({ title, aside, children }) {
  return html`
    <section class="section" data-section=${title}>
      <div class="section-head">
        <h3>${title}</h3>
        ${aside}
      </div>
      ${children}
    </section>
  `;
}

/** @param {{ notice: Notice, children?: ComponentChildren }} props */
export function Message({ notice: { severity, fact, hint }, children }) {
  return html`
    <div class="message ${severity}">
      <${Icon} name=${severity} label=${severity} />
      <div>
        ${children}
        <p><${Text} text=${fact} /></p>
        ${hint && html`<p class="muted">Fix: <${Text} text=${hint} /></p>`}
      </div>
    </div>
  `;
}

/** @param {{ icon: IconName, title: string, children?: ComponentChildren }} props */
export function Empty({ icon, title, children }) {
  return html`
    <div class="empty">
      <${Icon} name=${icon} />
      <h2>${title}</h2>
      ${children}
    </div>
  `;
}

/**
 * Says why there is nothing to show, where an empty list would look like a good result.
 * @param {{ title: string, why?: Notice, icon?: IconName }} props
 */
export function Unexamined({ title, why, icon = "note" }) {
  return html`
    <${Empty} icon=${icon} title=${title}>
      ${why && html`<p><${Text} text=${why.fact} /></p>`} ${why?.hint && html`<p>Fix: <${Text} text=${why.hint} /></p>`}
    <//>
  `;
}

/** @param {{ label: string }} props */
export function Loading({ label }) {
  return html`<div class="empty loading" role="status"><span class="spinner" />${label}</div>`;
}

/**
 * A list that draws only its first items until the user asks for more.
 * @template T
 * @param {{ items: T[], first?: number, class?: string, children: (item: T) => ComponentChildren }} props
 */
export function List({ items, first = PAGE, class: name = "list", children }) {
  const [more, setMore] = useState(0);
  const hidden = items.length - first - more;
  return html`
    <ul class=${name}>
      ${items.slice(0, first + more).map((item) => html`<li>${children(item)}</li>`)}
    </ul>
    ${hidden > 0 && html`<${More} hidden=${hidden} onMore=${setMore} shown=${more} />`}
  `;
}

/** @param {{ hidden: number, shown: number, onMore: (shown: number) => void }} props */
export function More({ hidden, shown, onMore }) {
  const label = hidden > PAGE ? `Show ${PAGE} more of ${integer(hidden)}` : `Show ${hidden} more`;
  return html`<button class="link more" onClick=${() => onMore(shown + PAGE)}>${label}</button>`;
}
