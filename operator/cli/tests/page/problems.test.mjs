// What the page says and marks when something is wrong.
import { after, test } from "node:test";
import { QUICKSTART, folder, launch, open, rule, shows, start, tab } from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

/** Opens the page of the quickstart with one edit. */
async function openEdited(t, old, replacement) {
  const { path, edit } = folder(t, { "cafe.yaml": QUICKSTART });
  edit("cafe.yaml", old, replacement);
  return open(t, browser, (await start(t, ["ui", "-f", "cafe.yaml"], path)).url);
}

test("a misspelled Service has the line of its rule and a hint, in Problems and in Details", async (t) => {
  const page = await openEdited(t, "{ name: orders, port", "{ name: orderz, port");
  await tab(page, "Problems");
  await shows(page, ".problems .message", /cafe\.yaml:59.*did you mean Service orders/s);
  await shows(page, ".node.rule.error .title", ["/api/orders"]);
  await rule(page, "/api/orders").click();
  await shows(page, ".origin", /cafe\.yaml:59$/);
  await shows(page, "[data-section=Findings]", /did you mean Service orders/);
});

test("a request shows the share that gets 500", async (t) => {
  const page = await openEdited(t, "menu-v2, port: 8080, weight", "gone, port: 8080, weight");
  await page.fill("[name=url]", "http://cafe.localhost/menu");
  await shows(page, ".outcome.error", /Partly forwarded.*menu-v1:8080; 10% get 500 BackendNotFound: Service cafe\/gone/s);
});

test("the banner names a misspelled field, and not the one that it leaves missing", async (t) => {
  const page = await openEdited(t, "listeners:", "listners:");
  await shows(page, ".banner .error", /unknown field listners.*did you mean listeners/s);
});
