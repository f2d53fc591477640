// The page keeps its state in the URL, and credentials out of it.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { QUICKSTART, eventually, launch, open, rule, shows, start, tab } from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

const TITLES = ".node.rule .title";

test("a link has the request, the filters and the selection, but no token", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", QUICKSTART])).url);
  await page.fill("[name=url]", "http://cafe.localhost/menu");
  await page.getByLabel("Filter by host").fill("menu");
  await rule(page, "/carte").click();
  await eventually(() => assert.match(page.url(), /select=/));
  assert.doesNotMatch(page.url(), /token/);
  const other = await page.context().newPage();
  await other.goto(page.url());
  await shows(other, ".details h2", ["cafe/menu rule 2"]);
  await shows(other, TITLES, ["/carte", "/menu", "/menu"]);
  await tab(other, "Request");
  await shows(other, ".winner", ["cafe/menu rule 0 match 0"]);
  await shows(other, ".explanation .message", []);
});

test("of a typed URL, only the scheme, the host, the port and the path reach the address bar", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", QUICKSTART])).url);
  for (const [typed, kept] of [
    ["http://ann:canary@cafe.localhost/menu", "http://cafe.localhost/menu"],
    ["http://ann:canary", null],
    ["cafe.localhost:80/a?access_token=canary", "cafe.localhost:80/a"],
    ["http://ann:can/ary@cafe.localhost/", null],
    ["http://cafe.localhost?email=ann@canary.test", "http://cafe.localhost"],
    ["curl -u ann:canary http://cafe.localhost", null],
    ["http://[::1]:80/a//x@y/z#canary", "http://[::1]:80/a//x@y/z"],
    ["tcp://:5432", "tcp://:5432"],
  ]) {
    await page.fill("[name=url]", typed);
    await eventually(() => assert.equal(new URLSearchParams(new URL(page.url()).hash.slice(1)).get("url"), kept, typed));
  }
});

test("a reload keeps the query, the headers and the claims, and a link says that it lacks them", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", QUICKSTART])).url);
  await page.getByRole("button", { name: "Headers and identity" }).click();
  const fields = { headers: "x-password: canary\nx-beta: please", claims: "a=canary", url: "http://cafe.localhost/menu?canary" };
  for (const [name, value] of Object.entries(fields)) await page.fill(`[name=${name}]`, value);
  await eventually(() => assert.match(page.url(), /url=/));
  assert.doesNotMatch(page.url(), /canary/);
  await page.reload();
  await shows(page, ".winner", ["cafe/menu rule 1 match 0"]);
  for (const [name, value] of Object.entries(fields)) assert.equal(await page.inputValue(`[name=${name}]`), value);
  await shows(page, ".explanation .message", []);
  const other = await page.context().newPage();
  await other.goto(page.url());
  await shows(other, ".explanation .message", /the link has left out/);
  await other.fill("[name=url]", "http://cafe.localhost/carte");
  await shows(other, ".explanation .message", []);
});

test("a link that is opened just after a keystroke is not overwritten", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", QUICKSTART])).url);
  await page.waitForSelector("[name=url]");
  // Holds back the page's delayed write, which is the only timer with the view as its argument.
  await page.evaluate(() => {
    const original = setTimeout;
    window.setTimeout = (work, delay, view) =>
      view?.url ? void (window.write = () => work(view)) : original(work, delay, view);
  });
  await page.fill("[name=url]", "http://typed.localhost/");
  await page.waitForFunction(() => window.write);
  await page.evaluate(() => {
    location.hash = "url=http://cafe.localhost/menu";
    window.write();
  });
  await eventually(async () => assert.equal(await page.inputValue("[name=url]"), "http://cafe.localhost/menu"));
});
