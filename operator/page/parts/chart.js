// A small chart without axes.
import { html } from "../lib/html.js";

const [WIDTH, HEIGHT] = [100, 30];
/** A young history is stretched, but to no fewer points than these. */
const MIN_POINTS = 12;

/**
 * Draws values from 0 to `top`, with the latest one on the right. A missing value is skipped.
 * @param {{ values: (number | null)[], top?: number, tone?: string }} props
 */
export function Chart({ values, top = Math.max(...values.map(Number)), tone = "accent" }) {
  const step = WIDTH / (Math.max(values.length, MIN_POINTS) - 1);
  const points = values.flatMap((value, index) => {
    const [x, y] = [WIDTH - (values.length - 1 - index) * step, HEIGHT - 1 - (Number(value) / (top || 1)) * (HEIGHT - 5)];
    return value === null ? [] : [[x.toFixed(1), y.toFixed(1)]];
  });
  if (points.length === 0) return null;
  const line = `M${points.join("L")}`;
  // A segment without length is drawn as a dot. It marks the latest value, which may be the only one.
  return html`
    <svg class="chart ${tone}" viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
      <path class="area" d="${line}V${HEIGHT}H${points[0][0]}z" />
      <path class="line" d=${line} />
      <path class="line dot" d="M${points.at(-1)}h0" />
    </svg>
  `;
}
