// The bar at the top: what is shown, whether it is current, and the theme.
import { useLayoutEffect } from "preact/hooks";
import { html } from "./lib/html.js";
import { Icon } from "./parts/icon.js";

/** @import { Link } from "./lib/queries.js" */
/** @import { State } from "./types.js" */

/** @param {string | null} theme `null` follows the system. */
function applyTheme(theme) {
  document.documentElement.style.colorScheme = theme ?? "";
}

function toggleTheme() {
  const ofSystem = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  const next = (document.documentElement.style.colorScheme || ofSystem) === "dark" ? "light" : "dark";
  applyTheme(next === ofSystem ? null : next);
  try {
    localStorage.setItem("theme", document.documentElement.style.colorScheme);
  } catch {
    // Without storage, the choice lasts until the page is closed.
  }
}

/** @param {{ state?: State, link: Link, isOutdated: boolean }} props */
export function Header({ state, link, isOutdated }) {
  const { name, against } = state?.subject ?? {};
  useLayoutEffect(() => {
    try {
      applyTheme(localStorage.getItem("theme"));
    } catch {
      // Without storage, the system decides.
    }
  }, []);
  useLayoutEffect(() => void (document.title = name ? `${name} · Postern` : "Postern"), [name]);
  const [tone, status] =
    link !== "connected"
      ? ["error", "Disconnected"]
      : !state
        ? ["note", "Connecting"]
        : state.failure || isOutdated
          ? ["warning", "Out of date"]
          : ["good", state.hasTraffic ? "Live traffic" : "Following edits"];
  return html`
    <header class="header">
      <h1><img src="icon.svg" alt="" width="24" height="24" />Postern</h1>
      <p class="subject">
        ${name && html`<code class="clip" title=${name}>${name}</code>`}
        ${against && html`<span class="muted">against</span><code class="clip" title=${against}>${against}</code>`}
      </p>
      <p class="link-state ${tone}" role="status"><i /><span class="optional">${status}</span></p>
      <button class="button quiet" aria-label="Switch between light and dark" onClick=${toggleTheme}>
        <${Icon} name="theme" />
      </button>
    </header>
  `;
}
