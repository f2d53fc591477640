// The topology stays readable in small windows, finds rows by their text, and keeps the selection.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { OWN_FIXTURES, eventually, folder, launch, open, rule, shows, start, tab, writeShopLog } from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

const SHOP = join(OWN_FIXTURES, "shop");
const TITLES = ".node.rule .title";
const SELECTED = ".node[aria-current=true]";

/** Waits until a selector has elements, and neither the window nor a box cuts any of their text. */
const isReadable = (page, selector) =>
  eventually(async () => {
    const shares = await page.locator(selector).evaluateAll((elements) => {
      const visibleShare = (element) =>
        new Promise((resolve) => new IntersectionObserver(([seen]) => resolve(seen.intersectionRatio)).observe(element));
      return Promise.all(elements.map((it) => (it.scrollWidth > it.clientWidth ? 0 : visibleShare(it))));
    });
    assert.ok(shares.length > 0 && shares.every((share) => share > 0.99), `${selector} is visible to ${shares}`);
  });

for (const width of [1280, 390, 320]) {
  test(`the tabs, the versions and a changed rule are readable in a window of ${width} pixels`, async (t) => {
    const { path, edit } = folder(t, { released: SHOP, manifests: SHOP });
    edit("manifests/gateway.yaml", "hostname: shop.example.com", "hostname: '*.example.com'");
    edit("manifests/routes.yaml", "  rules:\n    - name: admin", "  hostnames: [shop.example.com]\n  rules:\n    - name: admin");
    edit("manifests/routes.yaml", "value: /admin", "value: /staff/orders/history");
    writeShopLog(join(path, "access.log"));
    const { url } = await start(t, ["ui", "-f", "manifests", "--against", "released", "--replay", "access.log"], path);
    const page = await open(t, browser, url, { viewport: { width, height: 720 } });
    await shows(page, "[role=tab]", /Problems\d+\nChanges\d+\nReplay\d+/);
    await isReadable(page, "[role=tab], [role=tab] .count, .subject code");
    await page.getByLabel("Filter by host").fill("/staff");
    await shows(page, ".node.rule.changed .host-and-path", ["shop.example.com/staff/orders/history"]);
    await page.locator(".node.backend").scrollIntoViewIfNeeded();
    await isReadable(page, ".host-and-path > *, .node.backend .title");
  });
}

test("the filter finds a rule by the text of its row, and by its backends", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", SHOP])).url);
  for (const [text, titles] of [
    ["shop.example.com/api", ["/api/orders", "/api/orders"]],
    ["orders-v1", ["/api/orders"]],
    ["other.example.com/api", []],
    ["x-beta", ["/api/orders"]],
    ["shop/postgres:5432", ["All connections"]],
  ]) {
    await page.getByLabel("Filter by host").fill(text);
    await shows(page, TITLES, titles);
  }
});

test("the logged requests of a rule with two matches are shown once", async (t) => {
  const { path, edit } = folder(t, { shop: SHOP });
  const matches = "- matches: [{ path: { value: /products } }, { path: { value: /sale } }]\n     ";
  edit("shop/routes.yaml", "- backendRefs: [{ name: storefront", `${matches} backendRefs: [{ name: storefront`);
  writeShopLog(join(path, "access.log"));
  const page = await open(t, browser, (await start(t, ["ui", "-f", "shop", "--replay", "access.log"], path)).url);
  await shows(page, ".node.rule:has-text('storefront rule 1') .numbers", ["310 same", "counted above"]);
});

/** Opens four routes with the rules /a/10 to /d/24, which fill several screens. */
async function openLongPage(t) {
  const { path, edit } = folder(t, { "gateway.yaml": join(SHOP, "gateway.yaml") });
  for (const name of "abcd") {
    const rules = Array.from({ length: 15 }, (_, index) => redirect(`/${name}/${index + 10}`));
    const head = `apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {name: ${name}, namespace: shop}\n`;
    const spec = `spec:\n  parentRefs: [{name: web, sectionName: http}]\n  rules:\n${rules.join("")}`;
    writeFileSync(join(path, `${name}.yaml`), head + spec);
  }
  const page = await open(t, browser, (await start(t, ["ui", "-f", path])).url);
  return { page, edit, filter: page.getByLabel("Filter by host") };
}

const redirect = (path) =>
  `  - {matches: [{path: {value: ${path}}}], filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]}\n`;

/** Waits until the rule with this path is selected and in view. */
async function isSelected(page, path) {
  await shows(page, `${SELECTED} .title`, [path]);
  await isReadable(page, SELECTED);
}

test("the selection stays in view when the filter is cleared", async (t) => {
  const { page, filter } = await openLongPage(t);
  await filter.fill("/d/20");
  await rule(page, "/d/20").click();
  await filter.fill("");
  await shows(page, ".tally", ["60 rules"]);
  await isSelected(page, "/d/20");
});

test("Tab stops at the selection, also if a link has made it", async (t) => {
  const { page } = await openLongPage(t);
  await rule(page, "/a/10").click();
  await page.fill("[name=url]", "http://shop.example.com/d/20");
  await tab(page, "Request");
  await page.click(".candidate.matched .link");
  await isSelected(page, "/d/20");
  await page.getByRole("button", { name: "Has a problem" }).press("Tab");
  await shows(page, ":focus .title", ["/d/20"]);
  await page.keyboard.press("Tab");
  await shows(page, ":focus", ["Details"]);
  await isSelected(page, "/d/20");
});

test("the selection follows its rule through edits, and ends with it", async (t) => {
  const { page, edit } = await openLongPage(t);
  await rule(page, "/a/12").click();
  edit("a.yaml", "  rules:\n", `  rules:\n${redirect("/a/09")}`);
  await shows(page, ".details h2", ["shop/a rule 3"]);
  await isSelected(page, "/a/12");
  await shows(page, ":focus .title", ["/a/12"]);
  // The shorter path puts the rule behind all others.
  edit("a.yaml", "/a/12", "/z");
  await isSelected(page, "/z");
  edit("a.yaml", redirect("/z"), "");
  await shows(page, "[role=tabpanel] h2", ["The selection is gone"]);
  await shows(page, SELECTED, []);
});

test("an edit does not take the user back to a selection that was scrolled away", async (t) => {
  const { page, edit } = await openLongPage(t);
  await rule(page, "/a/12").click();
  await page.locator(".scroller").evaluate((scroller) => scroller.scrollTo(0, scroller.scrollHeight));
  await rule(page, "/d/24").waitFor();
  edit("d.yaml", "/d/24", "/d/25");
  await isReadable(page, ".node.rule:has-text('/d/25')");
});
