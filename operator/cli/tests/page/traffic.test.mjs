// The live view of `postern serve --ui`.
import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:http2";
import { join } from "node:path";
import { after, test } from "node:test";
import { FIXTURES, OWN_FIXTURES, QUICKSTART, ROOT, eventually, folder, launch, open, ordersLimit, rule, send, shows, start } from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

test("each rule has its own requests, errors and latency, also after an edit", async (t) => {
  const { path, edit } = folder(t, { "cafe.yaml": QUICKSTART });
  const { url, port } = await start(t, ["serve", "-f", path, "--dev", "--ui", "--bind", "80=127.0.0.1:0"]);
  let slowest = 0;
  const get = async (path) => {
    const began = performance.now();
    const status = await send({ port: await port(), host: "cafe.localhost", path });
    slowest = Math.max(slowest, performance.now() - began);
    return status;
  };
  const page = await open(t, browser, url);
  await rule(page, "/api/orders").click();
  await shows(page, "[data-section=Traffic] p", ["No requests were counted in the last 2 minutes."]);
  await shows(page, ".link-state", ["Live traffic"]);

  for (let index = 0; index < 29; index++) assert.equal(await get(`/api/orders/${index}`), 200);
  // The log cannot order requests that different workers end in the same millisecond, so the newest one comes clearly later.
  await shows(page, "[data-tile=Rate] .small", ["29 requests"]);
  assert.equal(await get("/api/orders/29"), 200);
  for (let index = 0; index < 5; index++) assert.equal(await get("/carte"), 301);
  assert.equal(await get("/nowhere"), 404);
  await shows(page, "[data-tile=Rate] .small", ["30 requests"]);
  await shows(page, "[data-tile=Errors] strong", ["0%"]);
  // One request that a busy machine holds up decides the percentile, whose bucket is then given in seconds.
  const latency = slowest < 500 ? /[\d.]+ ms.*p99 ≤ \d+ ms/ : /[\d.]+ m?s.*p99 ≤ [\d.]+ m?s/;
  await shows(page, "[data-tile='Mean latency']", latency);
  await shows(page, ".requests li:first-child", /200.*GET \/api\/orders\/29.*from 127\.0\.0\.1 to cafe\/orders:8080/s);
  await shows(page, ".node.rule:has(.chart) .title", ["/carte", "/api/orders"]);

  edit("cafe.yaml", "{ name: orders, port: 8080 }", "{ name: missing, port: 8080 }");
  await eventually(async () => assert.equal(await page.locator(".node.rule.error").count(), 1));
  for (let index = 0; index < 10; index++) assert.equal(await get("/api/orders"), 500);
  await shows(page, "[data-tile=Errors] :is(strong, .small)", ["25%", "10 errors"]);
  await shows(page, ".node.rule .failed", ["25%"]);
  await shows(page, ".requests li:first-child .badge", ["500"]);

  await page.click(".node.gateway");
  await shows(page, "[data-tile=Rate] .small", ["46 requests"]);
  await shows(page, ".requests .mono", ["GET /nowhere"]);
});

test("a rule that takes over the index of another one does not get its traffic", async (t) => {
  const { path, edit } = folder(t, { "cafe.yaml": QUICKSTART });
  const { url, port } = await start(t, ["serve", "-f", path, "--dev", "--ui", "--bind", "80=127.0.0.1:0"]);
  const page = await open(t, browser, url);
  await rule(page, "/carte").click();
  for (const path of ["/carte", "/api/orders"]) await send({ port: await port(), host: "cafe.localhost", path });
  await shows(page, ".node.rule:has(.chart) .title", ["/carte", "/api/orders"]);
  await shows(page, ".requests .mono", ["GET /carte"]);
  edit("cafe.yaml", "value: /carte", "value: /list");
  await shows(page, ".node.rule:has(.chart) .title", ["/api/orders"]);
  await shows(page, ".details p.muted", /No requests were counted.*Waiting for requests/s);
  await page.click(".node.gateway");
  await shows(page, "[data-tile=Rate] .small", ["2 requests"]);
});

test("a rule with two hosts and two matches shows its rate once", async (t) => {
  const { path, edit } = folder(t, { "cafe.yaml": QUICKSTART });
  edit("cafe.yaml", "      hostname: cafe.localhost\n", "");
  edit("cafe.yaml", "- cafe.localhost", "- cafe.localhost\n    - bar.localhost");
  edit("cafe.yaml", "value: /carte }", "value: /carte }\n        - path: { type: Exact, value: /list }");
  const { url, port } = await start(t, ["serve", "-f", path, "--dev", "--ui", "--bind", "80=127.0.0.1:0"]);
  const page = await open(t, browser, url);
  await rule(page, "/list").last().click();
  assert.equal(await send({ port: await port(), host: "cafe.localhost", path: "/carte" }), 301);
  await shows(page, ".node.rule .numbers", /^[\d.]+\/s(\ncounted above){3}$/);
  await shows(page, "[data-tile=Rate] .small", ["1 request"]);
  await page.getByLabel("Filter by host").fill("/list");
  await shows(page, ".node.rule .numbers", /^[\d.]+\/s\ncounted above$/);
});

test("an idle rule keeps its latest requests, and does not say that it never had any", async (t) => {
  const { url, port } = await start(t, ["serve", "-f", QUICKSTART, "--dev", "--ui", "--bind", "80=127.0.0.1:0"]);
  const page = await open(t, browser, url);
  await rule(page, "/carte").click();
  await send({ port: await port(), host: "cafe.localhost", path: "/carte" });
  await shows(page, "[data-tile=Rate] .small", ["1 request"]);
  // The server has no chart for a rule that was idle for two minutes.
  const idle = { ...(await (await page.waitForResponse("**/api/traffic")).json()), charts: {} };
  await page.route("**/api/traffic", (route) => route.fulfill({ json: idle }));
  await shows(page, "[data-section=Traffic] p", ["No requests were counted in the last 2 minutes."]);
  await shows(page, ".requests .mono", ["GET /carte"]);
});

test("a gRPC call that fails is an error, although its HTTP status is 200", async (t) => {
  const { path, edit } = folder(t, { "echo.yaml": join(FIXTURES, "echo.yaml") });
  edit("echo.yaml", "[{name: calls, port: 80}]", "[{name: missing, port: 80}]");
  const { url, port } = await start(t, ["serve", "-f", path, "--dev", "--ui", "--bind", "80=127.0.0.1:0"]);
  const page = await open(t, browser, url);
  await page.click(".node.rule[data-id*=GRPCRoute]");
  const session = connect(`http://127.0.0.1:${await port()}`);
  t.after(() => session.destroy());
  const head = { ":method": "POST", ":authority": "calls.test", ":path": "/echo.Echo/Say", "content-type": "application/grpc" };
  const [response] = await once(session.request(head).end().resume(), "response");
  session.close();
  assert.deepEqual([response[":status"], response["grpc-status"]], [200, "14"]);
  await shows(page, "[data-tile=Errors] :is(strong, .small)", ["100%", "1 error"]);
  await shows(page, "[data-tile=Rate] .small", ["1 request"]);
  await shows(page, ".requests .badge.error", ["UNAVAILABLE"]);
});

test("refusals are charted, and a log with a template has the latest requests", async (t) => {
  const { path, edit } = folder(t, { "cafe.yaml": QUICKSTART });
  const reference = "infrastructure: { parametersRef: { group: postern.dev, kind: PosternParameters, name: log } }";
  edit("cafe.yaml", "gatewayClassName:", `${reference}\n  gatewayClassName:`);
  const parameters = `---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: log, namespace: cafe }
spec: { telemetry: { accessLog: { template: "$host|$request|$status" } } }`;
  appendFileSync(join(path, "cafe.yaml"), ordersLimit(1, "1h") + parameters);
  const { url, port } = await start(t, ["serve", "-f", path, "--dev", "--ui", "--bind", "80=127.0.0.1:0"]);
  const page = await open(t, browser, url);
  await rule(page, "/api/orders").click();
  for (const status of [200, 429, 429, 429]) {
    assert.equal(await send({ port: await port(), host: "cafe.localhost", path: "/api/orders?secret=1" }), status);
  }
  await shows(page, "[data-tile=Refused]:has(.chart.warning) :is(strong, .small)", ["75%", "3 refusals"]);
  await shows(page, ".node.rule :is(.refused, .failed)", ["75%"]);
  await shows(page, ".requests .mono", Array(4).fill("GET /api/orders"));
});

test("the lines of ingress-nginx, which have no host, get to their rule", async (t) => {
  const binds = ["--bind", "80=127.0.0.1:0", "--bind", "443=127.0.0.1:0"];
  const { url, port } = await start(t, ["serve", "-f", "docs/ingresses.yaml", "--ingress-drop-in", "--dev", "--ui", ...binds], ROOT);
  const page = await open(t, browser, url);
  await page.click("button:has-text('Generated rules')");
  await rule(page, "/oauth2").first().click();
  assert.equal(await send({ port: await port(), host: "login.example.com", path: "/oauth2" }), 308);
  await shows(page, ".requests li", /^308GET \/oauth2.* to login-oauth2-proxy-80$/);
});

test("without data planes, there is no traffic to show", async (t) => {
  const page = await open(t, browser, (await start(t, ["ui", "-f", QUICKSTART])).url);
  await rule(page, "/api/orders").click();
  await shows(page, ".details h3", ["Configuration", "Backends", "Policies", "Conditions"]);
});

test("a rule with a cache shows its hits, and an explanation its key", async (t) => {
  const { path } = folder(t, { "cafe.yaml": QUICKSTART });
  const spec = { targetSelectors: [{ kind: "HTTPRoute" }], cache: { defaultTTL: "1h" } };
  const metadata = { name: "cached", namespace: "cafe" };
  const policy = { apiVersion: "postern.dev/v1alpha1", kind: "TrafficPolicy", metadata, spec };
  appendFileSync(join(path, "cafe.yaml"), `---\n${JSON.stringify(policy)}\n`);
  const { url, port } = await start(t, ["serve", "-f", path, "--dev", "--ui", "--bind", "80=127.0.0.1:0"]);
  const page = await open(t, browser, url);
  await rule(page, "/api/orders").click();
  await shows(page, ".link-state", ["Live traffic"]);
  for (let index = 0; index < 4; index++) await send({ port: await port(), host: "cafe.localhost", path: "/api/orders" });
  await shows(page, "[data-tile='Cache hits'] :is(strong, .small)", ["75%", "3 hits"]);
  await shows(page, ".requests", /to cafe\/orders:8080, cache hit/);
  await page.fill("[name=url]", "http://cafe.localhost/api/orders?page=2");
  await shows(page, "[data-section='Cache key']", /host: cafe\.localhost.*page=2/s);
});

test("an endpoint that fails its health checks is shown as down", async (t) => {
  let status = 503;
  const backend = createServer((_, response) => response.writeHead(status).end()).listen(0, "127.0.0.1");
  await once(backend, "listening");
  t.after(() => backend.close().closeAllConnections());
  const addresses = ["--bind=80=127.0.0.1:0", `--backend=default/app=http://127.0.0.1:${backend.address().port}`];
  const { url } = await start(t, ["serve", "-f", join(OWN_FIXTURES, "unhealthy.yaml"), "--ui", ...addresses]);
  const page = await open(t, browser, url);
  await shows(page, ".canvas", /1 of 1 down/);
  await shows(page, ".node.rule.error .title", ["/"]);
  await page.getByRole("tab", { name: "Problems" }).click();
  await page.getByRole("button", { name: "Service default/app" }).click();
  await shows(page, "[data-section=Endpoints] li", /127\.0\.0\.1:\d+\s+down/);
  status = 200;
  await shows(page, ".canvas", /1 ready/);
});
