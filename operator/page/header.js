// The bar at the top: what is shown, whether it is current, and the theme.
import { useLayoutEffect } from "preact/hooks";
import { html } from "./lib/html.js";
import { Icon } from "./parts/icon.js";

/** @import { Link } from "./lib/queries.js" */
/** @import { State } from "./types.js" */

/** @typedef {{ state?: State, link: Link, isOutdated: boolean }} Props */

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

/**
 * Returns how current the page is: a tone, a label, and what to do about it.
 * @param {Props} props
 */
function statusOf({ state, link, isOutdated }) {
  if (link !== "connected") return ["error", "Disconnected"];
  if (!state) return ["note", "Connecting"];
  if (state.failure || isOutdated) return ["warning", "Out of date"];
  if (state.subject.isReadOnce) return ["note", "Read once", "Restart postern to read -k, standard input or a Git revision again"];
  return ["good", state.hasTraffic ? "Live traffic" : "Following edits"];
}

/** @param {Props} props */
export function Header(props) {
  const { name, against } = props.state?.subject ?? {};
  useLayoutEffect(() => {
    try {
      applyTheme(localStorage.getItem("theme"));
    } catch {
      // Without storage, the system decides.
    }
  }, []);
  useLayoutEffect(() => void (document.title = name ? `${name} · Postern` : "Postern"), [name]);
  const [tone, status, advice] = statusOf(props);
  return html`
    <header class="header">
      <h1><img src="icon.svg" alt="" width="24" height="24" />Postern</h1>
      <p class="subject">
        ${name && html`<code class="clip" title=${name}>${name}</code>`}
        ${against && html`<span class="muted">against</span><code class="clip" title=${against}>${against}</code>`}
      </p>
      <p class="link-state ${tone}" role="status" title=${advice}><i /><span class="optional">${status}</span></p>
      <button class="button quiet" aria-label="Switch between light and dark" onClick=${toggleTheme}>
        <${Icon} name="theme" />
      </button>
    </header>
  `;
}
