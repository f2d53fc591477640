// Measures the page with 5,000 routes, and fails if a median misses its target.
import { folder, open, script, start, writeManyRoutes } from "./harness.mjs";

const RUNS = 9;

/**
 * Runs in the page, and returns the time at which a text is on the screen, in milliseconds since 1970.
 * @param {[string, string]} wanted A selector and a part of its text.
 */
async function painted([selector, text]) {
  const isThere = () => [...document.querySelectorAll(selector)].some((it) => it.textContent.includes(text));
  const frame = () => new Promise(requestAnimationFrame);
  const end = performance.now() + 20_000;
  do await frame();
  while (!isThere() && performance.now() < end);
  // A task runs after the frame is drawn.
  await new Promise((resolve) => setTimeout(resolve));
  return Date.now();
}

/** Measures with one file for each team, or with all routes in one file, as `helm template` writes them. */
async function measure(scope, browser, isOneFile) {
  const { path, edit } = folder(scope);
  writeManyRoutes(path, isOneFile);
  const [usable, explained, edited] = [[], [], []];
  let page;
  // Each run has a new server and a new profile.
  for (let run = 0; run < RUNS; run++) {
    await page?.close();
    const { url, stop } = await start(scope, ["ui", "-f", path]);
    page = await open(scope, browser, "about:blank");
    const opened = Date.now();
    await page.goto(url, { waitUntil: "commit" });
    usable.push((await page.evaluate(painted, [".node.rule", "/app-"])) - opened);
    if (run < RUNS - 1) await stop();
  }
  const settle = async () => {
    await page.getByRole("tab", { name: "Problems" }).click();
    await page.getByText("No problems").waitFor();
    await page.waitForTimeout(1000);
  };
  await settle();
  for (let run = 0; run < RUNS; run++) {
    const typed = await page.locator("[name=url]").evaluate(
      (input, url) => {
        const began = Date.now();
        input.value = url;
        input.dispatchEvent(new Event("input"));
        return began;
      },
      `http://team-${run * 5}.example.com/app-${run * 11}/x`,
    );
    explained.push((await page.evaluate(painted, [".node.rule.lit", `team-${run * 5}/app-${run * 11} `])) - typed);
    await page.waitForTimeout(200);
  }
  await page.getByLabel("Clear the request").click();
  await page.locator(".scroller").evaluate((it) => it.scrollTo(0, 0));
  for (let run = 0; run < RUNS; run++) {
    await settle();
    const written = Date.now();
    // The longest hostname and prefix come first, so the rule is in view.
    const before = "[team-10.example.com]\n  rules:\n    - matches: [{path: {value: ";
    edit(isOneFile ? "all.yaml" : "team-10.yaml", `${before}/app-${run}}`, `${before}/edited-rule-${run}}`);
    edited.push((await page.evaluate(painted, [".node.rule", `/edited-rule-${run}`])) - written);
  }

  console.log(isOneFile ? "5,000 routes in one file" : "5,000 routes in 50 files");
  for (const [name, values, target] of [
    ["usable after opening", usable, 1000],
    ["a request explained", explained, 100],
    ["an edit shown", edited, 500],
  ]) {
    values.sort((one, other) => one - other);
    const median = values[Math.floor(values.length / 2)];
    const range = ` (${values[0]} to ${values.at(-1)})`;
    console.log(`${median <= target ? "ok    " : "FAILED"}  ${name}: ${median} ms${range}, target ${target} ms`);
    if (median > target) process.exitCode = 1;
  }
}

for (const isOneFile of [false, true]) await script((scope, browser) => measure(scope, browser, isOneFile));
