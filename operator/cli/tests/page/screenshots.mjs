// Makes the pictures of the README and of docs/guides/ui.md.
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { OWN_FIXTURES, QUICKSTART, ROOT, folder, open, ordersLimit, rule, script, send, start, writeShopLog } from "./harness.mjs";

const save = (page, name) => page.screenshot({ path: join(ROOT, "docs/guides/ui", `${name}.png`) });
const size = (height) => ({ viewport: { width: 1440, height }, deviceScaleFactor: 1 });

await script(async (scope, browser) => {
  const shop = join(OWN_FIXTURES, "shop");
  const { path, edit } = folder(scope, { manifests: shop, released: shop, "quickstart.yaml": QUICKSTART });

  const explained = await start(scope, ["ui", "-f", "manifests"], path);
  const request = await open(scope, browser, `${explained.url}&url=https://shop.example.com/api/orders/7&user=ann`, size(860));
  await request.waitForSelector(".wire");
  await request.getByRole("button", { name: "Headers and identity" }).click();
  await request.mouse.move(0, 0);
  await save(request, "request");

  writeShopLog(join(path, "access.log"));
  const replayed = await start(scope, ["ui", "-f", "manifests", "--replay", "access.log"], path);
  const replay = await open(scope, browser, replayed.url, size(860));
  await replay.waitForSelector(".group");
  await save(replay, "replay");

  edit("manifests/routes.yaml", "value: /admin", "value: /staff");
  const compared = await start(scope, ["ui", "-f", "manifests", "--against", "released"], path);
  const change = await open(scope, browser, compared.url, size(860));
  await change.waitForSelector(".difference");
  await save(change, "change");

  appendFileSync(join(path, "quickstart.yaml"), ordersLimit(40, "1s"));
  const served = await start(scope, ["serve", "-f", "quickstart.yaml", "--dev", "--ui", "--bind", "80=127.0.0.1:0"], path);
  const traffic = await open(scope, browser, served.url, { ...size(760), colorScheme: "dark" });
  await rule(traffic, "/api/orders").click();
  const get = async (path) => send({ port: await served.port(), host: "cafe.localhost", path });
  // A minute of waves, in which the orders backend is missing for two seconds.
  const [working, missing] = ["{ name: orders, port: 8080 }", "{ name: missing, port: 8080 }"];
  for (let step = 0; step < 240; step++) {
    if (step === 150) edit("quickstart.yaml", working, missing);
    if (step === 158) edit("quickstart.yaml", missing, working);
    const wave = (period, height) => Array(Math.round(height * (1.5 + Math.sin(step / period))));
    const paths = [...wave(17, 5).fill(`/api/orders/${step}`), ...wave(29, 9).fill("/menu"), ...wave(7, 0.5).fill("/carte")];
    await Promise.all([...paths.map(get), sleep(250)]);
  }
  await save(traffic, "traffic");
});
