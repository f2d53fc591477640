// Starts `postern` and Chromium, and reads the page as a user does.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

/** Unlike `import`, it finds the packages in NODE_PATH. */
export const require = createRequire(import.meta.url);
export const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));
export const FIXTURES = join(ROOT, "operator/cli/tests/fixtures");
export const OWN_FIXTURES = join(ROOT, "operator/cli/tests/page/fixtures");
export const QUICKSTART = join(ROOT, "docs/quickstart.yaml");
/** Long enough for a loaded machine, in milliseconds. */
const TIMEOUT = 30_000;

/** @typedef {{ after: (cleanUp: () => unknown) => void }} Scope A test, or whatever else cleans up when it ends. */

/** Starts Chromium. The caller closes it. */
export const launch = () => require("playwright-core").chromium.launch({ executablePath: process.env.CHROMIUM });

/**
 * Runs a script with a scope and a browser.
 * @param {(scope: Scope, browser: any) => Promise<void>} work
 */
export async function script(work) {
  const browser = await launch();
  const cleanUps = [() => browser.close()];
  try {
    await work({ after: (cleanUp) => cleanUps.unshift(cleanUp) }, browser);
  } finally {
    for (const cleanUp of cleanUps) await cleanUp();
  }
}

/**
 * Runs a command of `postern` with `-o json`.
 * @param {string[]} words
 */
export function cli(words, cwd = FIXTURES) {
  const { stdout, stderr } = spawnSync(process.env.POSTERN, [...words, "-o", "json"], {
    cwd,
    encoding: "utf8",
    timeout: TIMEOUT,
  });
  return { json: stdout ? JSON.parse(stdout) : undefined, stderr };
}

/**
 * Starts `postern` until the scope ends, and waits for the URL of its page.
 * @param {Scope} scope
 * @param {string[]} words
 */
export async function start(scope, words, cwd = FIXTURES) {
  const child = spawn(process.env.POSTERN, words, { cwd, stdio: ["ignore", "pipe", "pipe"] });
  const ended = once(child, "exit");
  const stop = () => (child.kill("SIGKILL"), ended);
  scope.after(stop);
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  const find = (pattern) => eventually(() => output.match(pattern)?.[1] ?? assert.fail(`postern ${words.join(" ")}: ${output}`));
  const url = await find(/(http:\S+#token=\S+)\n/);
  /** Returns the port of the first listener of `serve`. */
  const port = async () => Number(await find(/http:\/\/127\.0\.0\.1:(\d+) /));
  return { url, port, stop };
}

/**
 * Opens a page until the scope ends. An exception in the page, or a violation of its security policy, fails the scope.
 * @param {Scope} scope
 * @param {any} browser
 * @param {string} url
 * @param {object} [options] Those of Playwright's `newContext`.
 */
export async function open(scope, browser, url, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, ...options });
  context.setDefaultTimeout(TIMEOUT);
  const page = await context.newPage();
  const errors = [];
  page.on("pageerror", (error) => errors.push(error.stack));
  page.on("console", (message) => /Content Security Policy|TrustedHTML/.test(message.text()) && errors.push(message.text()));
  scope.after(async () => {
    await context.close();
    assert.deepEqual(errors, []);
  });
  await page.goto(url);
  return Object.assign(page, { errors });
}

/**
 * Copies files and folders into a temporary folder, which is removed when the scope ends.
 * @param {Scope} scope
 * @param {Record<string, string>} sources By their new names.
 */
export function folder(scope, sources = {}) {
  const path = mkdtempSync(join(tmpdir(), "postern-page-"));
  scope.after(() => rmSync(path, { recursive: true }));
  for (const [name, source] of Object.entries(sources)) cpSync(source, join(path, name), { recursive: true });
  /** Replaces the first occurrence of a text in a file. */
  const edit = (name, old, replacement) => {
    const text = readFileSync(join(path, name), "utf8");
    assert.ok(text.includes(old), `${name} has no ${old}`);
    writeFileSync(join(path, name), text.replace(old, replacement));
  };
  return { path, edit };
}

/**
 * Repeats a check until it no longer throws.
 * @template T
 * @param {() => T | Promise<T>} check
 */
export async function eventually(check) {
  for (const end = Date.now() + TIMEOUT; ; await sleep(20)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

/**
 * Waits until the elements of a selector have these texts.
 * @param {any} page
 * @param {string} selector
 * @param {string[] | RegExp} expected A pattern is for all texts together.
 */
export const shows = (page, selector, expected) =>
  eventually(async () => {
    const texts = (await page.locator(selector).allTextContents()).map((text) => text.trim());
    return expected instanceof RegExp ? assert.match(texts.join("\n"), expected) : assert.deepEqual(texts, expected);
  });

/** Returns the node of the rule with this path. */
export const rule = (page, path) => page.locator(".node.rule").filter({ has: page.getByText(path, { exact: true }) });

/** Opens a tab of the panel. */
export const tab = (page, name) => page.getByRole("tab", { name }).click();

/**
 * Sends a request to a Gateway that the test has started, and returns the status.
 * @param {{ address?: string, port: number, host: string, path: string }} target
 */
export function send({ address = "127.0.0.1", port, host, path }) {
  return new Promise((resolve, reject) => {
    const options = { host: address, port, path, headers: { host }, agent: false, signal: AbortSignal.timeout(TIMEOUT) };
    request(options, (response) => response.resume().on("end", () => resolve(response.statusCode)))
      .on("error", reject)
      .end();
  });
}

/**
 * Writes a Gateway and 5,000 routes, in one file for each of 50 teams, or all in one.
 * @param {string} path
 */
export function writeManyRoutes(path, isOneFile = false) {
  const write = (name, text) => appendFileSync(join(path, isOneFile ? "all.yaml" : name), text);
  const listeners = "[{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]";
  const head = (kind, name, namespace) =>
    `---\napiVersion: ${kind === "Service" ? "v1" : "gateway.networking.k8s.io/v1"}\nkind: ${kind}\n` +
    `metadata: {name: ${name}, namespace: ${namespace}}\n`;
  write("gateway.yaml", `${head("Gateway", "web", "edge")}spec: {gatewayClassName: postern, listeners: ${listeners}}\n`);
  for (let team = 0; team < 50; team++) {
    const service = (_, index) => `${head("Service", `service-${index}`, `team-${team}`)}spec: {ports: [{port: 80}]}\n`;
    const route = (_, index) =>
      `${head("HTTPRoute", `app-${index}`, `team-${team}`)}spec:
  parentRefs: [{name: web, namespace: edge}]
  hostnames: [team-${team}.example.com]
  rules:
    - matches: [{path: {value: /app-${index}}}]
      backendRefs: [{name: service-${Math.floor(index / 4)}, port: 80}]\n`;
    write(`team-${team}.yaml`, [...Array.from({ length: 25 }, service), ...Array.from({ length: 100 }, route)].join(""));
  }
}

/**
 * Writes an access log of an earlier version of the shop in the fixtures.
 * @param {string} file
 */
export function writeShopLog(file) {
  const lines = (count, path, service, host = "shop.example.com") =>
    Array.from({ length: count }, (_, index) => ({
      time: new Date(Date.UTC(2026, 0, 1, 0, index)),
      "http.request.method": "GET",
      "url.scheme": "https",
      "server.address": host,
      "server.port": 443,
      "url.path": `${path}/${index}`,
      "http.response.status_code": 200,
      "client.address": "198.51.100.7",
      backend: `shop/${service}:8080`,
      endpoint: "10.0.0.1:8080",
      "http.request.body.size": 0,
      duration: 0.01,
    }));
  const all = [
    ...lines(310, "/products", "storefront"),
    ...lines(48, "/apiv2/orders", "orders-v2"),
    ...lines(25, "/api/orders", "orders-v1"),
    ...lines(8, "/products", "storefront", "www.example.com"),
    ...lines(4, "/admin", "storefront"),
  ];
  writeFileSync(file, all.map((line) => `${JSON.stringify(line)}\n`).join(""));
}

/** Returns a rate limit to append to the quickstart. */
export const ordersLimit = (requests, per) => `---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: { name: orders, namespace: cafe }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: orders }]
  limits: [{ name: all, requests: ${requests}, per: ${per} }]
`;
