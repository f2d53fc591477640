// `postern ui --cluster`, in the network of a test cluster that has Postern and docs/cluster.yaml installed.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { ROOT, cli, eventually, folder, launch, open, rule, send, shows, start, tab } from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

const kubectl = (...words) => execFileSync("kubectl", words, { encoding: "utf8", timeout: 60_000 }).trim();
const ARGUMENTS = ["ui", "--cluster", "-n", "cafe"];
const PATCH = [{ op: "replace", path: "/spec/rules/1/matches/0/path/value", value: "/list" }];
const RENAME = ["patch", "httproute", "menu", "-n", "cafe", "--type=json", "-p", JSON.stringify(PATCH)];
const address = kubectl("get", "gateway", "web", "-n", "cafe", "-o", "jsonpath={.status.addresses[0].value}");

/** Sends requests until the page shows a text. */
const underTraffic = (page, selector, pattern) =>
  eventually(async () => {
    assert.equal(await send({ address, port: 80, host: "shop.example.com", path: "/menu/today" }), 200);
    await sleep(100);
    assert.match((await page.locator(selector).allTextContents()).join("\n"), pattern);
  });

test("a request is explained as by the command line, and its traffic is shown", async (t) => {
  const page = await open(t, browser, (await start(t, ARGUMENTS)).url);
  const url = "http://shop.example.com/menu";
  const { winner, backends } = cli(["route", "--cluster", "-n", "cafe", url]).json;
  await page.getByLabel("URL", { exact: true }).fill(url);
  await shows(page, ".winner", [winner.name]);
  await shows(page, "[data-section=Backends] p.muted", [backends[0].endpoints.join(", ")]);
  await rule(page, "/menu").click();
  await underTraffic(page, "[data-tile=Rate] .small", /^\d+ requests$/);
  await underTraffic(page, ".requests", /200.*GET \/menu\/today.*to cafe\/menu:8080/s);
  await shows(page, "[data-tile=Errors] strong", ["0%"]);
  await shows(page, ".banner", []);
});

test("an edit of the cluster appears without a reload", async (t) => {
  const page = await open(t, browser, (await start(t, ARGUMENTS)).url);
  await shows(page, ".node.rule .title", ["/carte", "/menu"]);
  t.after(() => kubectl("apply", "-f", join(ROOT, "docs/cluster.yaml")));
  kubectl(...RENAME);
  await shows(page, ".node.rule .title", ["/list", "/menu"]);
});

test("manifests are compared with the cluster, which stays as it is", async (t) => {
  const { path, edit } = folder(t, { "cafe.yaml": join(ROOT, "docs/cluster.yaml") });
  edit("cafe.yaml", "value: /carte", "value: /list");
  const page = await open(t, browser, (await start(t, [...ARGUMENTS, "-f", path])).url);
  await page.locator(".difference .suggestion", { hasText: "/list" }).first().click();
  await shows(page, ".outcome-title", ["Responds 404", "Responds 301"]);
  assert.doesNotMatch(kubectl("get", "httproute", "menu", "-n", "cafe", "-o", "jsonpath={.spec}"), /\/list/);
});

/** Returns the kubeconfig of a user who may do something with some kinds in the café, which is the user's default namespace. */
async function user(t, name, verbs, kinds) {
  t.after(() => kubectl("delete", "role,rolebinding", name, "-n", "cafe", "--ignore-not-found"));
  kubectl("create", "role", name, "-n", "cafe", `--verb=${verbs}`, `--resource=${kinds}`);
  kubectl("create", "rolebinding", name, "-n", "cafe", `--role=${name}`, `--user=${name}`);
  const config = JSON.parse(kubectl("config", "view", "--raw", "--minify", "--flatten", "-o", "json"));
  config.users[0].user.as = name;
  config.contexts[0].context.namespace = "cafe";
  const kubeconfig = join(folder(t).path, "kubeconfig");
  writeFileSync(kubeconfig, JSON.stringify(config), { mode: 0o600 });
  await eventually(() => kubectl("--kubeconfig", kubeconfig, "get", "httproutes"));
  return kubeconfig;
}

test("the administrator of one namespace gets its routing, its traffic and its edits, and is told the limit once", async (t) => {
  const name = "page-admin";
  t.after(() => kubectl("delete", "rolebinding", `${name}-built-in`, "-n", "cafe", "--ignore-not-found"));
  kubectl("create", "rolebinding", `${name}-built-in`, "-n", "cafe", "--clusterrole=admin", `--user=${name}`);
  // The role `admin` does not cover the Gateway API.
  const kinds = kubectl("api-resources", "--api-group=gateway.networking.k8s.io", "--namespaced", "-o", "name").split("\n");
  const asAdmin = ["--kubeconfig", await user(t, name, "get,list,watch,patch", kinds.join(","))];
  kubectl(...asAdmin, "get", "pods");
  assert.throws(() => kubectl(...asAdmin, "get", "httproutes", "--all-namespaces"), /forbidden/);

  const page = await open(t, browser, (await start(t, ["ui", "--cluster", ...asAdmin])).url);
  await shows(page, ".node.gateway .title", ["cafe/web"]);
  const url = "http://shop.example.com/menu";
  const { winner, backends } = cli(["route", "--cluster", "-n", "cafe", url]).json;
  await page.getByLabel("URL", { exact: true }).fill(url);
  await shows(page, ".winner", [winner.name]);
  await shows(page, "[data-section=Backends] p.muted", [backends[0].endpoints.join(", ")]);
  await rule(page, "/menu").click();
  await underTraffic(page, "[data-tile=Rate] .small", /^\d+ requests$/);
  await underTraffic(page, ".requests", /200.*GET \/menu\/today.*to cafe\/menu:8080/s);

  await tab(page, "Problems");
  await shows(page, ".problems .message", /only in namespace cafe/);
  assert.equal(await page.locator(".problems .message", { hasText: "only in namespace cafe" }).count(), 1);
  await shows(page, ".problems .message.error, .node.error, .node.fault", []);

  t.after(() => kubectl("apply", "-f", join(ROOT, "docs/cluster.yaml")));
  kubectl(...asAdmin, ...RENAME);
  await shows(page, ".node.rule .title", ["/list", "/menu"]);
});

test("a user with few permissions is told which ones are missing", async (t) => {
  const kinds = "gateways.gateway.networking.k8s.io,httproutes.gateway.networking.k8s.io,services,pods";
  const kubeconfig = await user(t, "page-viewer", "list", kinds);
  const page = await open(t, browser, (await start(t, [...ARGUMENTS, "--kubeconfig", kubeconfig])).url);
  await rule(page, "/menu").click();
  await shows(page, ".banner", /you lack permission to get pods\/proxy in namespace cafe/);
  await shows(page, "[data-section='Latest requests']", /RBAC permission get on pods\/log/);
});
