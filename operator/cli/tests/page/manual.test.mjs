// Builds the site of the manual, which checks its links, and searches it as a new user would.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { ROOT, launch } from "./harness.mjs";

/** The page that has to be among the first three results. If it is not, put the words into one of its headings. */
const SEARCHES = {
  "redirect to https": "guides/routing",
  cors: "guides/routing",
  "strip prefix": "guides/routing",
  "mirror traffic": "guides/routing",
  canary: "guides/routing",
  systemd: "guides/server",
  "let's encrypt": "guides/server",
  "basic auth": "guides/access",
  "ip allowlist": "guides/access",
  oidc: "guides/login",
  jwt: "guides/login",
  "rate limit": "guides/rate-limits",
  "client ip": "guides/client-identity",
  timeout: "reference/http",
  "max body size": "guides/policies",
  mtls: "guides/tls",
  "migrate from ingress-nginx": "guides/ingress-nginx",
  upgrade: "guides/install",
  "502 error": "guides/troubleshooting",
  keycloak: "reference/providers",
};
const TOOLS = join(ROOT, "docs/site");

/** Returns an empty folder that is removed after the test. */
function emptyFolder(scope) {
  const folder = mkdtempSync(join(tmpdir(), "postern-site-"));
  scope.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("searches find their page among the first three results", async (scope) => {
  const home = execFileSync(join(TOOLS, "build"), [emptyFolder(scope)], { encoding: "utf8" }).trim();
  const browser = await launch();
  scope.after(() => browser.close());
  const page = await browser.newPage({ offline: true });
  page.setDefaultTimeout(120_000);
  await page.goto(pathToFileURL(home).href);
  await page.click("#mdbook-search-toggle");
  const missed = {};
  for (const [words, wanted] of Object.entries(SEARCHES)) {
    await page.fill("#mdbook-searchbar", words);
    // mdBook searches when a key is released.
    await page.press("#mdbook-searchbar", "End");
    await page.locator("#mdbook-searchresults-header", { hasText: `'${words}'` }).waitFor();
    const first = await page.$$eval("#mdbook-searchresults a", (links) => links.slice(0, 3).map((link) => link.getAttribute("href")));
    if (!first.some((link) => link.startsWith(`docs/${wanted}.html`))) missed[words] = first;
  }
  assert.deepEqual(missed, {});
  await page.locator("#mdbook-searchresults a").first().click();
  await page.locator("main h1", { hasText: "Identity providers" }).waitFor();
});

test("missing files and anchors are reported", (scope) => {
  const site = emptyFolder(scope);
  writeFileSync(join(site, "a.html"), '<a id="here" href="a.html#here"></a><a href="#gone"></a><img src="gone.png">');
  const { status, stderr } = spawnSync("python3", [join(TOOLS, "links.py"), site], { encoding: "utf8" });
  assert.equal(status, 1);
  assert.equal(stderr, "a.html: broken link #gone\na.html: broken link gone.png\n");
});

test("a folder with other files is not emptied", (scope) => {
  for (const files of [["notes.txt"], ["searchindex.js"], ["searchindex-1.js", "docs/guides/ingress-nginx.html", ".git"]]) {
    const folder = emptyFolder(scope);
    mkdirSync(join(folder, "docs/guides"), { recursive: true });
    for (const file of files) writeFileSync(join(folder, file), "mine");
    const { status, stderr } = spawnSync(join(TOOLS, "build"), [folder], { encoding: "utf8" });
    assert.equal(status, 2);
    assert.match(stderr, /name an empty folder/);
  }
});
