// Starts the page.
import { render } from "preact";
import { App } from "./app.js";
import { html } from "./lib/html.js";
import { takeToken } from "./lib/location.js";

takeToken();
// A restarted server has a new token, and its URL may differ from the open one only in the fragment.
addEventListener("hashchange", () => takeToken() && location.reload());
render(html`<${App} />`, document.body);
