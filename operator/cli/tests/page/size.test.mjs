// The page is small, and the program of the data planes does not have it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { gzipSync } from "node:zlib";
import { QUICKSTART, launch, open, rule, start } from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

test("all files that the browser loads are at most 100 KiB with gzip", async (t) => {
  const { url } = await start(t, ["ui", "-f", QUICKSTART]);
  const page = await open(t, browser, url);
  await rule(page, "/carte").waitFor();
  const loaded = await page.evaluate(() => performance.getEntriesByType("resource").map((it) => it.name));
  const files = new Set([url, ...loaded.filter((name) => !name.includes("/api/"))]);
  const bodies = await Promise.all([...files].map(async (name) => (await fetch(name)).arrayBuffer()));
  const size = bodies.reduce((sum, body) => sum + gzipSync(body).length, 0) / 1024;
  t.diagnostic(`${files.size} files, ${Math.ceil(size)} KiB`);
  assert.ok(files.size > 30 && size <= 100, `${files.size} files have ${size} KiB`);
});

test("postern-dataplane contains neither the page nor its server", () => {
  const [cli, dataPlane] = ["", "-dataplane"].map((suffix) => readFileSync(process.env.POSTERN + suffix));
  for (const text of ["Rules, in order of precedence", "/api/topology", "require-trusted-types-for"]) {
    assert.deepEqual([cli.includes(text), dataPlane.includes(text)], [true, false], text);
  }
});
