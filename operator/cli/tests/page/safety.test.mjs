// Text stays text, and a browser gets nothing without the token or for another site.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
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
} from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

const MARKUP = "<img src=x onerror=window.ran=1>";

/** Checks that no markup has become an element or has run, and returns the page's text. */
async function inspect(page) {
  await page.waitForFunction(() => !document.querySelector("[aria-busy=true], .loading"));
  const { text, ...effects } = await page.evaluate(() => ({
    ran: window.ran,
    elements: [...document.querySelectorAll("body :is(img:not(h1 img), script, a, iframe, [onerror], [onload])")].map(
      (it) => it.outerHTML,
    ),
    text: document.body.textContent,
  }));
  assert.deepEqual(effects, { ran: undefined, elements: [] });
  assert.doesNotMatch(text, /canary/);
  return text;
}

// Without the content security policy, which would hide a mistake of the page.
for (const bypassCSP of [false, true]) {
  test(`markup in every free text stays text ${bypassCSP ? "even without" : "with"} the security policy`, async (t) => {
    const file = `${MARKUP}file.yaml`;
    const { path } = folder(t, { [file]: join(OWN_FIXTURES, "markup.yaml"), [`${MARKUP}older.yaml`]: QUICKSTART });
    const { url } = await start(t, ["ui", "-f", file, "--against", `${MARKUP}older.yaml`], path);
    const fragment = new URLSearchParams({ select: `object Kind ${MARKUP}selection`, tab: "details", method: `${MARKUP}method` });
    const page = await open(t, browser, `${url}&${fragment}`, { bypassCSP, viewport: { width: 1440, height: 1400 } });
    await page.waitForSelector(".details");
    let seen = await inspect(page);
    for (const name of ["Problems", "Changes"]) seen += await tab(page, name).then(() => inspect(page));
    for (const node of await page.locator("button.node").all()) seen += await node.click().then(() => inspect(page));
    await page.selectOption("[name=method]", "GET");
    await page.getByRole("button", { name: "Headers and identity" }).click();
    await page.fill("[name=headers]", `x-typed: ${MARKUP}typed`);
    await page.fill("[name=user]", `${MARKUP}user`);
    for (const target of ["app", "link", "filter", "plain", "guarded", "plain?<svg/onload=window.ran=1>url", MARKUP]) {
      await page.fill("[name=url]", `http://shop.test/${target}`);
      await page.waitForSelector(".explanation");
      seen += await inspect(page);
    }
    const places = `file older selection method certificate option path header query backend modifier rewrite session filter wire
      location setting audience claim parent name field hostname kind typed user url`.split(/\s+/);
    assert.deepEqual(
      places.filter((place) => !seen.includes(`>${place}`)),
      [],
      "each text is shown as it is",
    );
  });
}

test("markup in a served request stays text", async (t) => {
  const { url, port } = await start(t, ["serve", "-f", QUICKSTART, "--dev", "--ui", "--bind", "80=127.0.0.1:0"]);
  const page = await open(t, browser, url, { bypassCSP: true });
  await rule(page, "/api/orders").click();
  const path = "/api/orders/<svg/onload=window.ran=1>?canary";
  assert.equal(await send({ port: await port(), host: "cafe.localhost", path }), 200);
  await shows(page, ".requests", /onload=window\.ran=1/);
  await inspect(page);
});

test("the security policy stops markup and other hosts, should the page ever try them", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", QUICKSTART])).url);
  await assert.rejects(
    page.evaluate((markup) => (document.body.innerHTML = markup), MARKUP),
    /TrustedHTML/,
  );
  const violation = page.evaluate(() => {
    fetch(location.origin.replace("127.0.0.1", "localhost")).catch(() => {});
    return new Promise((resolve) => {
      document.addEventListener("securitypolicyviolation", (event) => event.violatedDirective === "connect-src" && resolve(true));
    });
  });
  assert.equal(await violation, true);
  await rule(page, "/carte").waitFor();
  page.errors.length = 0;
});

test("without the token, or with a wrong one, the page shows no routing", async (t) => {
  const { origin } = new URL((await start(t, ["ui", "-f", QUICKSTART])).url);
  for (const url of [origin, `${origin}/#token=wrong`]) {
    const page = await open(t, browser, url);
    await shows(page, "main h2", ["This page needs its token"]);
    assert.doesNotMatch(await page.textContent("body"), /cafe|quickstart/);
  }
});

test("another name for this machine is refused", async (t) => {
  const { url } = await start(t, ["ui", "-f", QUICKSTART]);
  const args = ["--host-resolver-rules=MAP rebound.test 127.0.0.1", "--no-proxy-server"];
  const rebound = await require("playwright-core").chromium.launch({ executablePath: process.env.CHROMIUM, args });
  t.after(() => rebound.close());
  const response = await (await rebound.newPage()).goto(url.replace("127.0.0.1", "rebound.test"));
  assert.deepEqual([response.status(), await response.text()], [403, "this page is served only as 127.0.0.1 or localhost\n"]);
});

test("another origin can neither read with the token nor frame the page", async (t) => {
  const { url } = await start(t, ["ui", "-f", QUICKSTART]);
  const site = createServer((_, response) =>
    response.setHeader("content-type", "text/html").end(`<iframe src="${url}"></iframe>`),
  );
  await once(site.listen(0, "127.0.0.1"), "listening");
  t.after(() => site.close());
  const page = await open(t, browser, `http://127.0.0.1:${site.address().port}/`);
  await eventually(() => assert.equal(page.frames()[1].url(), "chrome-error://chromewebdata/"));
  const read = page.evaluate((url) => {
    const [base, token] = url.split("#token=");
    return fetch(`${base}api/topology`, { headers: { authorization: `Bearer ${token}` } });
  }, url);
  await assert.rejects(read, /Failed to fetch/);
  // The refused frame is reported as a violation.
  page.errors.length = 0;
});
