// The page gives the answer of `postern route` for every request that the tests of the command line have for a fixture.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { parseArgs } from "node:util";
import { FIXTURES, OWN_FIXTURES, ROOT, cli, eventually, launch, open, rule, shows, start, tab } from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

const OPTIONS = {
  ...Object.fromEntries(["tcp", "udp", "sni", "client", "proxy", "user", "gateway"].map((name) => [name, { type: "string" }])),
  filename: { type: "string", short: "f" },
  output: { type: "string", short: "o" },
  header: { type: "string", short: "H", multiple: true, default: [] },
  claim: { type: "string", multiple: true, default: [] },
};

/** Returns the fields of the request box for a command line, or nothing if the line has no single request for a fixture. */
function fieldsOf(line) {
  const args = line.split("'").flatMap((part, index) => (index % 2 ? part : part.split(" ").filter(Boolean)));
  const { values, positionals } = parseArgs({ args, options: OPTIONS, strict: false });
  const { filename = "-", tcp, udp, sni, client = "", proxy = "", user = "", gateway = "" } = values;
  const connection = sni ? `tls://${sni}:${tcp ?? 443}` : tcp ? `tcp://:${tcp}` : udp && `udp://:${udp}`;
  if (filename === "-" || Boolean(connection) === positionals.length > 0) return undefined;
  const [url = connection, method = "GET"] = positionals.reverse();
  const headers = values.header.join("\n");
  return { filename, method, url, headers, claims: values.claim.join("\n"), client, proxy, user, gateway };
}

/** Returns the requests in the snapshots of the command line, and in the fixture of `postern test`. */
function recordedRequests() {
  const folder = join(ROOT, "operator/cli/tests/cli");
  const snapshots = readdirSync(folder, { recursive: true }).filter((name) => name.endsWith(".snap"));
  const texts = snapshots.map((name) => readFileSync(join(folder, name), "utf8"));
  const lines = texts.flatMap((text) => [...text.matchAll(/^\$ postern route (.*)/gm)].map((found) => found[1]));
  const cases = readFileSync(join(FIXTURES, "requests.yaml"), "utf8").matchAll(/request: (.*)(?:\n {2}headers: \{(.*)\})?/g);
  lines.push(...[...cases].map(([, request, header]) => `-f shop.yaml ${request}${header ? ` -H '${header}'` : ""}`));
  return [...new Set(lines)].flatMap((line) => fieldsOf(line) ?? []);
}

/** Returns the arguments of `postern route` for the fields of the request box. */
function argumentsOf({ method, url, headers, claims, ...others }) {
  const [, scheme, name, port] = url.match(/^(tcp|udp|tls):\/\/(.*):(\d+)$/) ?? [];
  const repeated = (flag, text) => text.split("\n").flatMap((line) => (line ? [flag, line] : []));
  return [
    ...(scheme === "tls" ? ["--sni", name, "--tcp", port] : scheme ? [`--${scheme}`, port] : [method, url]),
    ...repeated("-H", headers),
    ...repeated("--claim", claims),
    ...["client", "proxy", "user", "gateway"].flatMap((flag) => repeated(`--${flag}`, others[flag] ?? "")),
  ];
}

async function enter(page, { method, url, gateway, ...texts }) {
  await page.fill("[name=url]", "http://");
  await page.selectOption("[name=method]", method.toUpperCase());
  for (const name of ["headers", "claims", "client", "proxy", "user"]) await page.fill(`[name=${name}]`, texts[name] ?? "");
  if (await page.locator("[name=gateway]").count()) await page.selectOption("[name=gateway]", gateway);
  else if (gateway) return false;
  await page.fill("[name=url]", url);
  return true;
}

/** The page shows names in backticks as code. */
const plain = (text) => text.replace(/`([^`]+)`/g, "$1");

/**
 * Returns the whole explanation, or throws if it changes meanwhile. That happens when a request is entered twice: the page is not
 * busy until the response to a question in between arrives.
 */
async function readExplanation(page) {
  await page.waitForSelector(".explanation[aria-busy=false]");
  while (await page.locator(".explanation .more").count()) await page.locator(".explanation .more").first().click();
  const { isSettled, ...shown } = await page.evaluate(() => {
    const texts = (selector) => [...document.querySelectorAll(selector)].map((it) => it.textContent.trim());
    const section = (title, selector) => texts(`[data-section="${title}"] ${selector}`);
    return {
      isSettled: texts(".explanation[aria-busy=false]").length > 0 && texts(".explanation .more").length === 0,
      outcome: texts(".outcome-title, .outcome-reason"),
      winner: texts(".winner"),
      listener: section("Listener", ".link"),
      candidates: texts(".candidate-name, .candidate .verdict"),
      guards: [...document.querySelectorAll("[data-verdict]")].map((it) => [
        it.querySelector(".link").textContent,
        it.dataset.verdict,
      ]),
      limits: section("Rate limits", "strong"),
      filters: section("Filters", ".value"),
      backends: section("Backends", "> .list > li > .row > :is(.link, strong, .muted)"),
      settings: section("Settings", ":is(strong, .value)"),
      assumed: section("Assumed", ".value"),
      steps: section("Steps", ".value").length,
      wire: texts(".wire").join(),
      lit: [...document.querySelectorAll(".node.rule.lit")].map((it) => it.dataset.id.split(" ").slice(1, 3)),
    };
  });
  assert.ok(isSettled, "the explanation is still changing");
  return shown;
}

/** Compares what the page shows with the output of the command line for the fields of its request box. */
async function compare(page, fixture, fields) {
  const { json: expected, stderr } = cli(["route", "-f", fixture, ...argumentsOf(fields)]);
  const about = `${fixture}: ${JSON.stringify(fields)}`;
  const { outcome, wire, ...lists } = await eventually(() => readExplanation(page));
  if (!expected) {
    assert.equal(outcome[0], "Cannot be explained", about);
    // The command line names an invalid header by its option, and the page by its line.
    const fact = outcome[1].replace(/^header \d+: /, "");
    return assert.ok(plain(stderr).includes(fact), `${about}: ${fact} is not in ${stderr}`);
  }
  const { gateway, listener, winner, answer, refused, location, backends, connection } = expected;
  const noun = !connection ? "request" : String(connection.port).endsWith("/udp") ? "datagram" : "connection";
  const takes = `takes the ${noun}${winner?.beatsTheNextOn ? `, and beats the next candidate on ${winner.beatsTheNextOn}` : ""}`;
  const verdict = ({ outcome, because }) =>
    ({ matched: takes, outranked: `matches, loses on ${because}`, mismatch: because })[outcome];
  const wanted = {
    winner: winner ? [winner.name] : [],
    listener: listener ? [listener.name] : [],
    candidates: expected.candidates.flatMap((it) => [it.name, verdict(it)]),
    guards: expected.access?.policies.map((it) => [it.policy, it.verdict]) ?? [],
    limits: expected.limits?.map((it) => it.name) ?? [],
    filters: expected.filters,
    assumed: expected.trace?.assumptions ?? [],
    steps: expected.trace?.steps.length ?? 0,
    backends: backends.flatMap((it) => [it.backend ?? "invalid reference", `weight ${it.weight}`]),
    settings: expected.settings?.flatMap((it) => [it.name, ...it.description]) ?? [],
    lit: winner ? [[gateway, listener.name]] : [],
  };
  assert.deepEqual({ about, ...lists }, { about, ...wanted });
  const status = answer?.status ? `Responds ${[answer.status, answer.reason].filter(Boolean).join(" ")}` : "Dropped";
  const fails = expected.backends.some((it) => it.weight > 0 && it.answer && !(it.answer.status < 400));
  assert.equal(outcome[0], refused ? "No response" : answer ? status : fails ? "Partly forwarded" : "Forwarded", about);
  const reason = refused ?? (expected.replaced ? answer.because : (location ?? answer?.because ?? ""));
  // Where the command line advises an option, the page names a field.
  assert.doesNotMatch(outcome[1], /set --/, about);
  assert.ok(outcome[1].includes(plain(reason).split("set --")[0]), `${about}: ${outcome[1]}`);
  assert.equal(Boolean(wire), Boolean(expected.request && !answer && !refused), about);
  const sent = expected.trace?.backendRequest;
  const head = sent ? [`${sent.method} ${sent.target}`, ...sent.headers.map((line) => line.join(": "))] : [];
  assert.equal(wire, head.join("\n"), about);
}

const recorded = recordedRequests();

test("the snapshots have requests of all kinds", (t) => {
  t.diagnostic(`${recorded.length} recorded requests`);
  assert.ok(recorded.length > 50, `only ${recorded.length} requests were found`);
  for (const field of ["headers", "claims", "client", "user", "gateway"])
    assert.ok(
      recorded.some((it) => it[field]),
      field,
    );
});

for (const fixture of readdirSync(FIXTURES).filter((name) => name.endsWith(".yaml") && name !== "requests.yaml")) {
  test(`${fixture}: its recorded requests, and one for each rule`, async (t) => {
    const { url } = await start(t, ["ui", "-f", fixture]);
    // Tall enough for all rules.
    const page = await open(t, browser, url, { viewport: { width: 1200, height: 2400 } });
    await page.getByRole("button", { name: "Headers and identity" }).click();
    for (const { filename, ...fields } of recorded) {
      if (filename !== fixture) continue;
      // The box has no choice of Gateways where there is only one, but a link can still name another.
      if (!(await enter(page, fields))) {
        await page.evaluate((fields) => (location.hash = new URLSearchParams(fields)), fields);
        await eventually(async () => assert.equal(await page.inputValue("[name=url]"), fields.url));
      }
      await compare(page, fixture, fields);
    }
    const tables = cli(["table", "-f", fixture]).json ?? [];
    const ids = await page.locator(".node.rule").evaluateAll((all) => all.map((it) => it.dataset.id));
    assert.equal(ids.length, tables.flatMap((it) => [...it.entries, ...(it.connections ?? [])]).length);
    for (const id of ids) {
      await page.locator(`[data-id="${id}"]`).dispatchEvent("click");
      await page.waitForSelector(".details[aria-busy=false]");
      // A regular expression has no example.
      if (!(await page.locator(".details-head .button").count())) continue;
      await page.locator(".details-head .button").dispatchEvent("click");
      await page.waitForSelector(".explanation");
      const fields = await page
        .locator("form")
        .evaluate((form) => ({ method: "GET", ...Object.fromEntries(new FormData(form)) }));
      await compare(page, fixture, fields);
    }
  });
}

test("the backend's request has the changes of filters, and the path lights up", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", "shop"], OWN_FIXTURES)).url);
  await page.getByLabel("URL", { exact: true }).pressSequentially("https://shop.example.com/api/orders/7?page=2");
  await shows(page, ".outcome-title", ["Responds 401 unauthenticated"]);
  await shows(page, ".node.lit .title", ["https", "/api/orders"]);
  await shows(page, "[data-section=Guards] p.muted", /fill in “Signed in as”/);
  await page.getByRole("button", { name: "Headers and identity" }).click();
  await page.getByLabel("Signed in as").fill("ann");
  const head = [
    "GET /orders/7?page=2",
    "host: shop.example.com",
    "x-team: orders",
    "via: 1.1 postern",
    "x-forwarded-for: 0.0.0.0",
    "x-forwarded-port: 443",
    "x-forwarded-proto: https",
    "x-forwarded-host: shop.example.com",
    'forwarded: for=0.0.0.0;host="shop.example.com";proto=https',
  ];
  await shows(page, ".wire", [head.join("\n")]);
  await shows(page, ".node.lit .title", ["https", "orders-v2", "/api/orders", "orders-v1"]);
  await shows(page, ".weight.lit", ["90%", "10%"]);
  await page.getByLabel("Proxy address").fill("10.0.0.2");
  await page.selectOption("[name=version]", "2");
  await shows(page, ".wire", /via: 2.0 postern\s+x-forwarded-for: 10.0.0.2/);
});

test("details name the file, the conditions and the origin of each setting", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", "shop"], OWN_FIXTURES)).url);
  await rule(page, "/api/orders").last().click();
  await shows(page, ".origin", /shop\/routes\.yaml:15$/);
  await shows(page, "[data-section=Conditions] strong", /^Accepted\nResolvedRefs\n/);
  const origins = ["from shop/orders on the route, overrides shop/defaults", "from shop/defaults on the listener"];
  await shows(page, "[data-section=Settings] .muted", origins);
  await page.getByTitle("TrafficPolicy shop/orders").click();
  await shows(page, ".origin", /shop\/policies\.yaml:9$/);
  await tab(page, "Problems");
  await page.getByRole("button", { name: "HTTPRoute shop/reviews" }).click();
  await shows(page, "[data-section=Conditions] .badge.error", ["False: NoMatchingParent"]);
  await shows(page, ".node[aria-current=true] .badge", ["NoMatchingParent"]);
});

test("where several Gateways could get a request, one can be chosen", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", "edge.yaml"])).url);
  await page.fill("[name=url]", "http://a.east.test/ready");
  await page.locator(".suggestion", { hasText: "edge/east" }).click();
  await shows(page, "[data-section=Listener] .muted", /Gateway edge\/east$/);
});

test("every finding of lint is listed", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", "lint.yaml"])).url);
  await tab(page, "Problems");
  const [text, findings] = [await page.textContent(".problems[aria-busy=false]"), cli(["lint", "-f", "lint.yaml"]).json];
  assert.ok(findings.length > 3);
  for (const { origin, fact, hint } of findings) {
    for (const part of [origin.replace(/\d+$/, ""), fact, hint]) assert.ok(text.includes(plain(part)), part);
  }
});

test("with -n, the findings of lint include those on the Gateway of another namespace", async (t) => {
  const words = ["-f", "shared.yaml", "-n", "team"];
  const page = await open(t, browser, (await start(t, ["ui", ...words], OWN_FIXTURES)).url);
  await tab(page, "Problems");
  const [text, [finding]] = [await page.textContent(".problems[aria-busy=false]"), cli(["lint", ...words], OWN_FIXTURES).json];
  assert.ok(text.includes(plain(finding.fact)), text);
});

test("filters select by namespace, host and problem", async (t) => {
  const shop = join(OWN_FIXTURES, "shop");
  const page = await open(t, browser, (await start(t, ["ui", "-f", shop, "-f", join(ROOT, "docs/quickstart.yaml")])).url);
  const titles = ".node:is(.rule, .object) .title";
  await page.getByRole("button", { name: "Has a problem", exact: true }).click();
  await shows(page, titles, ["/search", "shop/reviews"]);
  await page.getByLabel("Filter by namespace").selectOption("cafe");
  await shows(page, ".topology h2", ["Nothing matches the filters"]);
  await page.getByRole("button", { name: "Has a problem", exact: true }).click();
  await shows(page, titles, ["/carte", "/api/orders", "/menu", "/menu"]);
  await page.getByLabel("Filter by namespace").selectOption("");
  await page.getByLabel("Filter by host").fill("shop.example");
  await shows(page, titles, ["/api/orders", "/api/orders", "/search", "/admin", "/"]);
});
