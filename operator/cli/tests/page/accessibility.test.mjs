// The page works by keyboard, and axe-core finds nothing serious in any of its states.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import {
  OWN_FIXTURES,
  QUICKSTART,
  eventually,
  folder,
  launch,
  open,
  require,
  rule,
  send,
  shows,
  start,
  tab,
  writeShopLog,
} from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

/** Fails on serious and critical findings, and on a page that is wider than its window. */
async function audit(page, state) {
  await page.waitForFunction(() => !document.querySelector("[aria-busy=true], .loading"));
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(require("axe-core").source);
  const { violations, passes } = await page.evaluate(() => window.axe.run({ preload: false }));
  assert.ok(
    passes.some((it) => it.id === "color-contrast"),
    "axe-core has looked at the page",
  );
  const serious = violations.filter((it) => ["serious", "critical"].includes(it.impact));
  const found = serious.flatMap(({ id, nodes }) => nodes.map((node) => `${state}: ${id}: ${node.html} ${node.failureSummary}`));
  assert.deepEqual(found, []);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), 0, state);
}

for (const [colorScheme, width] of [
  ["light", 1440],
  ["dark", 1440],
  ["light", 390],
  ["dark", 390],
]) {
  const options = { colorScheme, viewport: { width, height: 900 } };

  test(`axe-core: files, ${colorScheme}, ${width} pixels wide`, async (t) => {
    const shop = join(OWN_FIXTURES, "shop");
    const { path, edit } = folder(t, { old: shop, new: shop });
    edit("new/routes.yaml", "value: /admin", "value: /staff");
    writeShopLog(join(path, "access.log"));
    const { url } = await start(t, ["ui", "-f", "new", "--against", "old", "--replay", "access.log"], path);
    const page = await open(t, browser, url, options);
    await page.waitForSelector(".group");
    await audit(page, "a replay");
    await tab(page, "Changes");
    await page.waitForSelector(".difference");
    await audit(page, "changes");
    await page.fill("[name=url]", "https://shop.example.com/api/orders");
    await page.waitForSelector(".explanation");
    await audit(page, "a refused request");
    await page.getByRole("button", { name: "Headers and identity" }).click();
    await page.fill("[name=user]", "ann");
    await page.waitForSelector(".wire");
    await audit(page, "a forwarded request");
    await rule(page, "/api/orders").last().click();
    await audit(page, "details");
    await tab(page, "Problems");
    await page.getByLabel("Filter by host").fill("nothing");
    await page.getByLabel("Clear the request").click();
    await audit(page, "problems, and an empty topology");
    const locked = await open(t, browser, new URL(url).origin, options);
    await locked.waitForSelector("main h2");
    await audit(locked, "no token");
  });

  test(`axe-core: traffic, ${colorScheme}, ${width} pixels wide`, async (t) => {
    const { url, port } = await start(t, ["serve", "-f", QUICKSTART, "--dev", "--ui", "--bind", "80=127.0.0.1:0"]);
    const page = await open(t, browser, url, options);
    await page.waitForSelector(".suggestion");
    await send({ port: await port(), host: "cafe.localhost", path: "/carte" });
    await audit(page, "suggestions");
    await rule(page, "/carte").click();
    await page.waitForSelector(".tiles");
    await audit(page, "traffic");
  });
}

test("everything is reached and used by keyboard", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", QUICKSTART])).url);
  const press = async (...keys) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  await rule(page, "/carte").waitFor();
  // The page listens for this key only after it has been painted.
  await eventually(async () => {
    await press("/");
    assert.equal(await page.locator("[name=url]:focus").count(), 1);
  });
  await page.keyboard.type("http://cafe.localhost/menu");
  await shows(page, ".winner", ["cafe/menu rule 0 match 0"]);
  await press("Tab", "Tab", "Enter", "Tab");
  await page.keyboard.type("x-beta: please");
  await shows(page, ".winner", ["cafe/menu rule 1 match 0"]);

  // Past the other fields and the filters, the topology is one stop.
  await press(...Array(9).fill("Tab"));
  await shows(page, ":focus .title", ["cafe/web"]);
  for (const [key, title] of [
    ["ArrowDown", "http"],
    ["ArrowRight", "/carte"],
    ["End", "/menu"],
    ["PageUp", "cafe/web"],
    ["ArrowDown", "http"],
    ["ArrowRight", "/carte"],
    ["ArrowDown", "/api/orders"],
    ["ArrowRight", "orders"],
    ["ArrowLeft", "/api/orders"],
  ]) {
    await press(key);
    await shows(page, ":focus .title", [title]);
  }
  await press("Enter");
  await shows(page, ".details[aria-busy=false] h2", ["cafe/orders rule 0"]);
  await press("Tab");
  await shows(page, ":focus", ["Details"]);
  await press("ArrowRight");
  await shows(page, "[role=tabpanel] h2", ["No problems"]);
  await press("ArrowLeft");
  await page.waitForSelector(".details-head .button");
  await press("Tab", "Tab", "Enter");
  await shows(page, ":focus .winner", ["cafe/orders rule 0 match 0"]);
  await press("Shift+Tab", "Shift+Tab", "Escape");
  await shows(page, ".node[aria-current=true]", []);
});

test("the theme follows the system until it is switched", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", QUICKSTART])).url, { colorScheme: "dark" });
  const isDark = () =>
    page.evaluate(() => Number(getComputedStyle(document.documentElement).backgroundColor.match(/\d+/)[0]) < 128);
  assert.equal(await isDark(), true);
  await page.getByLabel("Switch between light and dark").click();
  assert.equal(await isDark(), false);
  await page.reload();
  await rule(page, "/carte").waitFor();
  assert.equal(await isDark(), false);
});
