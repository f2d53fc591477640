// A replay on the topology, and what the rows and columns of the topology say.
import assert from "node:assert/strict";
import { appendFileSync, rmSync } from "node:fs";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { after, test } from "node:test";
import { OWN_FIXTURES, ROOT, cli, folder, launch, open, shows, start, tab, writeShopLog } from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

test("the page has the groups of `postern replay`, loads their requests, and follows edits", async (t) => {
  const { path, edit } = folder(t, { shop: join(OWN_FIXTURES, "shop") });
  const log = join(path, "access.log");
  writeShopLog(log);
  const { json } = cli(["replay", "access.log", "-f", "shop"], path);
  const page = await open(t, browser, (await start(t, ["ui", "-f", "shop", "--replay", "access.log"], path)).url);
  await shows(page, ".group strong", json.groups.map((group) => group.summary));
  await shows(page, ".totals .badge", ["310 same", "60 different", "25 undecided"]);
  await shows(page, ".node.rule:has(.failed) :is(.title, .failed)", ["/admin", "4 different", "/", "48 different"]);
  await shows(page, ".node.gateway .badge", ["8 requests without a rule"]);
  await shows(page, "[data-section='Rules without traffic'] li", /shop\/to-https rule 0/);

  await page.locator(".group strong").first().click();
  await shows(page, ".node.rule.lit .title", ["/"]);
  assert.equal(await page.inputValue("[name=url]"), "https://shop.example.com/apiv2/orders/0");

  await tab(page, "Replay");
  appendFileSync(log, "no request\n");
  edit("shop/policies.yaml", "192.0.2.0/24", "198.51.100.0/24");
  await shows(page, ".totals .badge", ["314 same", "56 different", "25 undecided"]);
  await shows(page, ".totals .message", /1 line, first access.log:396/);
  await page.getByRole("button", { name: "Changed" }).click();
  await shows(page, ".node.rule .title", ["/"]);

  rmSync(log);
  edit("shop/policies.yaml", "198.51.100.0/24", "192.0.2.0/24");
  await shows(page, "#tab-content .message", /access\.log/);
  await shows(page, ".replayed .failed", []);
});

test("old Ingresses decide as many requests as in `postern replay`", async (t) => {
  const options = ["-f", "routes.yaml", "--assume", "Secret/shop/tls", "--against", "ingresses.yaml", "--replay", "access.txt"];
  const { url } = await start(t, ["ui", ...options], join(ROOT, "operator/cli/tests/fixtures/replay"));
  await shows(await open(t, browser, url), ".totals .badge", ["2 same", "6 different", "0 undecided"]);
});

test("text of a log stays text, and its queries and clients stay out", async (t) => {
  const log = join(folder(t).path, "access.log");
  const request = '"GET /<img/src=x>?secret=1 HTTP/1.1" 200 0 "-" "-" 9 0.001 [<img src=x>] [] 10.0.0.1:80 0 0.001 200 1f';
  appendFileSync(log, `198.51.100.7 - - [31/Dec/2026:01:00:55 +0000] ${request}\n`);
  const page = await open(t, browser, (await start(t, ["ui", "-f", join(OWN_FIXTURES, "shop"), "--replay", log])).url);
  await shows(page, ".group", /<img/);
  assert.doesNotMatch(await page.innerHTML("main"), /<img|secret|198\.51/);
});

test("a log that cannot be read again is refused at the start", () => {
  const code = (log) => spawnSync(process.env.POSTERN, ["ui", "-f", OWN_FIXTURES, "--replay", log], { timeout: 30_000 }).status;
  assert.deepEqual(["-", OWN_FIXTURES, "missing.log"].map(code), [2, 2, 3]);
});

test("on a laptop, rows have their whole host, and no column is empty", async (t) => {
  const { url } = await start(t, ["ui", "-f", "docs/ingresses.yaml", "--ingress-drop-in", "--replay", "docs/ingresses.log"], ROOT);
  const page = await open(t, browser, url, { viewport: { width: 1366, height: 768 } });
  await shows(page, ".totals .message", /no request could be decided.*--log-host/s);
  await shows(page, "[data-section='Rules without traffic'], .replayed:has-text('no traffic')", []);
  await shows(page, ".host-and-path", /^admin\.example\.com\/$/m);
  const cut = (hosts) => hosts.filter((host) => host.scrollWidth > host.clientWidth).map((host) => host.textContent);
  assert.deepEqual(await page.locator(".node .host").evaluateAll(cut), []);
  await shows(page, ".columns span", ["Listeners", "Rules, in order of precedence", "Backends"]);
  await shows(page, ".node.reply", /^308to https:\/\/%\{server.address\}%\{url.target\}$/m);
});

test("generated rules are hidden until they are asked for", async (t) => {
  const { url } = await start(t, ["ui", "-f", "docs/ingresses.yaml", "--ingress-drop-in"], ROOT);
  const page = await open(t, browser, url);
  await shows(page, ".tally", /^\d+ of \d+ rules/);
  assert.equal(await page.locator(".node.rule", { hasText: "/healthz" }).count(), 0);
  await page.click("button:has-text('Generated rules')");
  await shows(page, ".tally", /^\d+ rules/);
});
