// The page compares two versions.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { OWN_FIXTURES, QUICKSTART, folder, launch, open, shows, start, tab } from "./harness.mjs";

const browser = await launch();
after(() => browser.close());

const TITLES = ".node.rule .title";

/** Opens the page for two copies of the shop, in the folders `old` and `new`. */
async function compareShops(t) {
  const shop = join(OWN_FIXTURES, "shop");
  const { path, edit } = folder(t, { old: shop, new: shop });
  const page = await open(t, browser, (await start(t, ["ui", "-f", "new", "--against", "old"], path)).url);
  await shows(page, ".panel h2", ["No differences"]);
  return { page, path, edit };
}

test("changed rules are marked, and a difference loads its request", async (t) => {
  const { page, edit } = await compareShops(t);
  edit("new/routes.yaml", "value: /admin", "value: /staff");
  await shows(page, ".node.changed .title", ["shop/web", "/staff", "/"]);
  await page.getByRole("button", { name: "Changed", exact: true }).click();
  await shows(page, TITLES, ["/staff", "/"]);
  await page.locator(".difference .suggestion", { hasText: "/admin" }).first().click();
  assert.equal(await page.getByLabel("URL", { exact: true }).inputValue(), "https://shop.example.com/admin");
  await shows(page, "[data-side=Before] .winner", ["shop/storefront rule 0 match 0"]);
  await shows(page, "[data-side=After] .winner", ["shop/storefront rule 1 match 0"]);
  await shows(page, "[data-side=Before] .assumption", ["if a guard admits the client's address"]);
  await shows(page, "[data-verdict] .link", []);
  await page.click("[data-side=Before]");
  await shows(page, "[data-verdict] .link", ["shop/office"]);
});

test("differences of headers, connections and settings load their requests, too", async (t) => {
  const { page, edit } = await compareShops(t);
  edit("new/routes.yaml", "[{ name: orders-v2, port: 8080 }]", "[{ name: orders-v1, port: 8080 }]");
  edit("new/routes.yaml", "name: postgres, port: 5432", "name: storefront, port: 8080");
  edit("new/policies.yaml", "request: 30s", "request: 45s");
  const load = async (text) => {
    await tab(page, "Changes");
    await page.locator(".difference", { hasText: text }).locator(".suggestion").first().click();
  };
  await load("x-beta");
  await shows(page, ".winner", ["shop/orders rule 1 match 0", "shop/orders rule 1 match 0"]);
  assert.equal(await page.inputValue("[name=headers]"), "x-beta: yes");
  await load("tcp://:5432");
  await shows(page, ".outcome-reason", ["to shop/postgres:5432", "to shop/storefront:8080"]);
  await load("Setting timeouts");
  await shows(page, "[data-section=Settings]", /request 45s/);
  await page.click("[data-side=Before]");
  await shows(page, "[data-section=Settings]", /request 30s/);
});

test("a removed route marks its listener, and a backend's setting marks its rules", async (t) => {
  const { page, path, edit } = await compareShops(t);
  edit("new/routes.yaml", "sectionName: http }", "sectionName: none }");
  await shows(page, ".node.changed .title", ["shop/web", "http"]);
  const spec = { targetRefs: [{ group: "", kind: "Service", name: "orders-v1" }], protocol: "HTTP2" };
  const policy = { apiVersion: "postern.dev/v1alpha1", kind: "BackendPolicy", metadata: { name: "h2", namespace: "shop" }, spec };
  writeFileSync(join(path, "new/backend.json"), JSON.stringify(policy));
  await shows(page, ".node.changed .title", ["shop/web", "http", "/api/orders", "orders-v1"]);
  await shows(page, ".difference", /Setting protocol.*for shop\/orders-v1:8080/s);
});

test("of the listeners that cover a host, only the one that gets its requests is marked", async (t) => {
  const { path, edit } = folder(t, { "old.yaml": QUICKSTART, "new.yaml": QUICKSTART });
  for (const name of ["old.yaml", "new.yaml"]) {
    edit(name, "  listeners:\n", "  listeners:\n    - { name: any, port: 80, protocol: HTTP }\n");
    edit(name, "    - name: web\n", "    - { name: web, sectionName: http }\n");
  }
  edit("new.yaml", "value: /carte", "value: /list");
  const page = await open(t, browser, (await start(t, ["ui", "-f", "new.yaml", "--against", "old.yaml"], path)).url);
  await shows(page, ".node.listener.changed .title", ["http"]);
});

test("lost protection is a warning", async (t) => {
  const { page, path } = await compareShops(t);
  rmSync(join(path, "new/policies.yaml"));
  await shows(page, ".difference.weaker .badge", ["less protected", "less protected"]);
});

test("an incomplete comparison is never called free of differences", async (t) => {
  const { page, path, edit } = await compareShops(t);
  edit("new/routes.yaml", "kind: HTTPRoute", "kind: [HTTPRoute");
  await shows(page, "#tab-content", /some manifests are invalid or cannot be read/);
  edit("new/routes.yaml", "kind: [HTTPRoute", "kind: HTTPRoute");
  await shows(page, ".panel h2", ["No differences"]);
  edit("old/routes.yaml", "weight: 90", "weight: x");
  await shows(page, ".banner", /in the older version: old\/routes\.yaml:\d+/);
  await shows(page, "#tab-content", /some manifests are invalid or cannot be read.*Routing/s);
  for (const version of ["old", "new"]) {
    for (const name of ["gateway", "policies", "routes"]) rmSync(join(path, version, `${name}.yaml`));
  }
  await shows(page, ".panel h2", ["Nothing was compared"]);
  await tab(page, "Problems");
  await shows(page, ".panel h2", ["Nothing was checked"]);
});
