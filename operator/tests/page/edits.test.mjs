// The page follows files, compares versions, and keeps its state in the URL.
import assert from "node:assert/strict";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import {
  OWN_FIXTURES,
  QUICKSTART,
  eventually,
  folder,
  launch,
  open,
  rule,
  shows,
  start,
  tab,
  writeManyRoutes,
} from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

const TITLES = ".node.rule .title";

test("an edited file appears without a reload, and a broken one keeps its last version", async (t) => {
  const { path, edit } = folder(t, { "cafe.yaml": QUICKSTART });
  const page = await open(t, browser, (await start(t, ["ui", "-f", "."], path)).url);
  await page.evaluate(() => (window.isSameDocument = true));
  await page.getByLabel("URL", { exact: true }).fill("http://cafe.localhost/list");
  await shows(page, ".outcome-title", ["Responds 404"]);
  edit("cafe.yaml", "value: /carte", "value: /list");
  await shows(page, TITLES, ["/list", "/api/orders", "/menu", "/menu"]);
  await shows(page, ".outcome-title", ["Responds 301"]);
  edit("cafe.yaml", "kind: Gateway", "kind: [Gateway");
  await shows(page, ".banner", /cafe\.yaml:\d+:\d+/);
  await shows(page, TITLES, ["/list", "/api/orders", "/menu", "/menu"]);
  edit("cafe.yaml", "kind: [Gateway", "kind: Gateway");
  await shows(page, ".banner", []);
  assert.equal(await page.evaluate(() => window.isSameDocument), true);
});

test("an empty page says why, and fills when a Gateway appears", async (t) => {
  const { path } = folder(t);
  writeFileSync(join(path, "namespace.yaml"), "{apiVersion: v1, kind: Namespace, metadata: {name: cafe}}");
  const page = await open(t, browser, (await start(t, ["ui", "-f", path])).url);
  await shows(page, ".topology .empty", /No Gateway to show.*has no Gateway or route/s);
  cpSync(QUICKSTART, join(path, "cafe.yaml"));
  await shows(page, TITLES, ["/carte", "/api/orders", "/menu", "/menu"]);
});

test("changed rules are marked, and a difference loads its request", async (t) => {
  const shop = join(OWN_FIXTURES, "shop");
  const { path, edit } = folder(t, { old: shop, new: shop });
  const page = await open(t, browser, (await start(t, ["ui", "-f", "new", "--against", "old"], path)).url);
  await shows(page, ".panel h2", ["No differences"]);
  edit("new/routes.yaml", "value: /admin", "value: /staff");
  await shows(page, ".node.changed .title", ["/staff", "/"]);
  await page.getByRole("button", { name: "Changed", exact: true }).click();
  await shows(page, TITLES, ["/staff", "/"]);
  await page.locator(".difference .suggestion", { hasText: "/admin" }).first().click();
  assert.equal(await page.getByLabel("URL", { exact: true }).inputValue(), "https://shop.example.com/admin");
  await shows(page, "[data-side=Before] .winner", ["shop/storefront rule 0 match 0"]);
  await shows(page, "[data-side=After] .winner", ["shop/storefront rule 1 match 0"]);
  await shows(page, "[data-side=Before] .assumption", ["if a guard admits the client's address"]);
  await shows(page, "[data-verdict] .link", []);
  await page.click("[data-side=Before]");
  await shows(page, "[data-verdict] .link", ["shop/office"]);
});

test("differences of headers, connections and settings load their requests, too", async (t) => {
  const shop = join(OWN_FIXTURES, "shop");
  const { path, edit } = folder(t, { old: shop, new: shop });
  edit("new/routes.yaml", "[{ name: orders-v2, port: 8080 }]", "[{ name: orders-v1, port: 8080 }]");
  edit("new/routes.yaml", "name: postgres, port: 5432", "name: storefront, port: 8080");
  edit("new/policies.yaml", "request: 30s", "request: 45s");
  const page = await open(t, browser, (await start(t, ["ui", "-f", "new", "--against", "old"], path)).url);
  const load = async (text) => {
    await tab(page, "Changes");
    await page.locator(".difference", { hasText: text }).locator(".suggestion").first().click();
  };
  await load("x-beta");
  await shows(page, ".winner", ["shop/orders rule 1 match 0", "shop/orders rule 1 match 0"]);
  assert.equal(await page.inputValue("[name=headers]"), "x-beta: yes");
  await load("tcp://:5432");
  await shows(page, ".outcome-reason", ["to shop/postgres:5432", "to shop/storefront:8080"]);
  await load("Setting timeouts");
  await shows(page, "[data-section=Settings]", /request 45s/);
  await page.click("[data-side=Before]");
  await shows(page, "[data-section=Settings]", /request 30s/);
});

test("the URL has the request, the filters and the selection, but no token and no credentials", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", QUICKSTART])).url);
  await page.getByLabel("URL", { exact: true }).fill("http://ann:canary@cafe.localhost/menu");
  await page.getByRole("button", { name: "Headers and identity" }).click();
  await page.fill("[name=headers]", "Authorization: canary\nx-beta: please\nx-api-key: canary");
  await page.getByLabel("Filter by host").fill("menu");
  await rule(page, "/carte").click();
  await eventually(() => assert.match(page.url(), /select=/));
  assert.doesNotMatch(page.url(), /token|canary/);
  const other = await page.context().newPage();
  await other.goto(page.url());
  await shows(other, ".details h2", ["cafe/menu rule 2"]);
  await shows(other, TITLES, ["/carte", "/menu", "/menu"]);
  await tab(other, "Request");
  await shows(other, ".winner", ["cafe/menu rule 1 match 0"]);
});

test("the page says when its server is gone, and takes the token of the next one", async (t) => {
  const first = await start(t, ["ui", "-f", QUICKSTART]);
  const page = await open(t, browser, first.url);
  await rule(page, "/carte").waitFor();
  await first.stop();
  await shows(page, "[role=alert]", /postern does not respond/);
  await shows(page, TITLES, ["/carte", "/api/orders", "/menu", "/menu"]);
  const second = await start(t, ["ui", "-f", QUICKSTART, "--port", new URL(first.url).port]);
  await shows(page, "main h2", ["This page needs its token"]);
  await page.goto(second.url);
  await rule(page, "/carte").waitFor();
});

test("of 5,000 rules only those in view are drawn, and a request scrolls to its own", async (t) => {
  const { path } = folder(t);
  writeManyRoutes(path);
  const page = await open(t, browser, (await start(t, ["ui", "-f", path])).url);
  await shows(page, ".tally", ["5,000 rules"]);
  await page.getByLabel("URL", { exact: true }).fill("http://team-42.example.com/app-7/x");
  await shows(page, ".node.rule.lit .lines > :last-child", /team-42\/app-7 rule 0/);
  for (const selector of [".node.rule.lit", ".node.listener"]) {
    const { y } = await page.locator(selector).boundingBox();
    assert.ok(y > 150 && y < 850, `${selector} is at ${y}`);
  }
  assert.ok((await page.locator(".node").count()) < 100);
  await shows(page, ".candidate.matched .position", [await page.textContent(".node.rule.lit .position")]);
  await shows(page, ".candidate-name", /^(team-42\/.*\n?){3}$/);
  for (let step = 0; step < 4; step++) await page.click("button.more");
  await shows(page, ".more", ["Run postern route to list all."]);
  assert.equal(await page.locator(".candidate").count(), 200);
  await page.locator(".node.rule.lit").focus();
  await page.keyboard.press("End");
  await shows(page, ":focus .position", ["5,000"]);
});
