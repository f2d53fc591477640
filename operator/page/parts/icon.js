// The icons, as strokes on a grid of 16 by 16.
import { html } from "../lib/html.js";

const CIRCLE = "M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5z";

const PATHS = {
  arrow: "M2.5 8h11M9.5 4l4 4-4 4",
  change: "M8 2.5v7M4.5 6h7M4.5 13h7",
  check: "M3 8.5l3.2 3.2L13 4.5",
  error: `${CIRCLE}M8 5v3.5M8 11h.01`,
  file: "M4 1.75h5l3.5 3.5v9H4zM9 1.75v3.5h3.5",
  filter: "M2 5h7M12 5h2M2 11h2M7 11h7M10.5 3v4M5.5 9v4",
  gateway: "M3.5 14V7a4.5 4.5 0 0 1 9 0v7M8 14V8.5",
  limit: "M2.5 12.5a6.25 6.25 0 1 1 11 0M8 9.5l2.5-3.5",
  lock: "M3.5 7h9v6.5h-9zM5.5 7V5a2.5 2.5 0 0 1 5 0v2",
  note: `${CIRCLE}M8 7.5V11M8 5h.01`,
  ok: `${CIRCLE}M5.3 8.2l1.9 1.9 3.5-3.9`,
  reply: "M6 3.5L2.5 7 6 10.5M2.5 7h7a4 4 0 0 1 4 4v1.5",
  search: "M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM10.3 10.3l3.4 3.4",
  theme: "M13.5 9.5A5.8 5.8 0 0 1 6.5 2.5a5.8 5.8 0 1 0 7 7z",
  warning: "M8 2.2l6.3 11.3H1.7zM8 6.5v3M8 11.5h.01",
  x: "M4 4l8 8M12 4l-8 8",
};

/** @typedef {keyof typeof PATHS} IconName */

/**
 * An icon. Without a label, it is only decoration.
 * @param {{ name: IconName, label?: string }} props
 */
export function Icon({ name, label }) {
  return html`
    <svg class="icon icon-${name}" viewBox="0 0 16 16" role=${label && "img"} aria-label=${label} aria-hidden=${!label}>
      ${label && html`<title>${label}</title>`}
      <path d=${PATHS[name]} />
    </svg>
  `;
}
