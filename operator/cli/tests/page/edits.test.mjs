// The page follows files, and its server.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { QUICKSTART, folder, launch, open, rule, shows, start, writeManyRoutes } from "./harness.mjs";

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
  await shows(page, ".banner", /cafe\.yaml:\d+:\d+.*still using its last good version/s);
  await shows(page, TITLES, ["/list", "/api/orders", "/menu", "/menu"]);
  edit("cafe.yaml", "kind: [Gateway", "kind: Gateway");
  await shows(page, ".banner", []);
  assert.equal(await page.evaluate(() => window.isSameDocument), true);
});

test("a deleted file stays on the page, which says that it is out of date", async (t) => {
  const { path } = folder(t, { "cafe.yaml": QUICKSTART });
  const page = await open(t, browser, (await start(t, ["ui", "-f", "cafe.yaml"], path)).url);
  await shows(page, ".link-state", ["Following edits"]);
  rmSync(join(path, "cafe.yaml"));
  await shows(page, ".banner", /cafe\.yaml.*still using its last good version/);
  await shows(page, ".link-state", ["Out of date"]);
  await shows(page, TITLES, ["/carte", "/api/orders", "/menu", "/menu"]);
});

test("the page does not claim to follow a Git revision", async (t) => {
  const { path } = folder(t, { "cafe.yaml": QUICKSTART });
  const author = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
  const git = (...words) => execFileSync("git", [...author, ...words], { cwd: path });
  for (const line of ["init --quiet", "add cafe.yaml", "commit --quiet -m Add"]) git(...line.split(" "));
  const page = await open(t, browser, (await start(t, ["ui", "-f", "HEAD:cafe.yaml"], path)).url);
  await shows(page, ".link-state", ["Read once"]);
  await page.goto((await start(t, ["ui", "-f", "cafe.yaml", "--against", "HEAD:cafe.yaml"], path)).url);
  await shows(page, ".link-state", ["Following edits"]);
});

test("an empty page says why, and fills when a Gateway appears", async (t) => {
  const { path } = folder(t);
  writeFileSync(join(path, "namespace.yaml"), "{apiVersion: v1, kind: Namespace, metadata: {name: cafe}}");
  const page = await open(t, browser, (await start(t, ["ui", "-f", path])).url);
  await shows(page, ".topology .empty", /No Gateway to show.*has no Gateway or route/s);
  cpSync(QUICKSTART, join(path, "cafe.yaml"));
  await shows(page, TITLES, ["/carte", "/api/orders", "/menu", "/menu"]);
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

test("hidden tabs leave the browser's few connections to the visible one, and catch up", async (t) => {
  const { path, edit } = folder(t, { "cafe.yaml": QUICKSTART });
  const { url } = await start(t, ["ui", "-f", path]);
  const first = await open(t, browser, url);
  const setHidden = (page, value) =>
    page.evaluate((value) => {
      Object.defineProperty(document, "hidden", { value, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
    }, value);
  // A stalled tab would wait for the 20 seconds of another one's poll. Opening and drawing a tab can be slow, and do not count.
  const assertNotStalled = async (page) => {
    const waits = await page.evaluate(() =>
      performance.getEntries().flatMap((it) => (it.requestStart ? it.requestStart - it.fetchStart : [])),
    );
    assert.ok(waits.length > 0 && Math.max(...waits) < 8000, `waited ${Math.max(...waits)} ms for a connection`);
  };
  for (let page = first, count = 0; count < 7; count++) {
    await rule(page, "/carte").waitFor();
    await assertNotStalled(page);
    await setHidden(page, true);
    page = await first.context().newPage();
    await page.goto(url);
  }
  edit("cafe.yaml", "value: /carte", "value: /list");
  await setHidden(first, false);
  await rule(first, "/list").waitFor();
  await assertNotStalled(first);
  await shows(first, "[role=alert]", []);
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
