// Lives through a session, with one step for each time that the page is loaded. Each step reports what it has seen.
const { server, lifetime, refresh } = JSON.parse(document.getElementById("settings").textContent);
const sleep = (seconds) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));
const report = (name, seen) => fetch(server, { method: "POST", mode: "no-cors", body: JSON.stringify([name, seen]) });
const here = () => location.pathname + location.search;

// Returns the user that the application sees, or else the status, which is 0 for a redirect.
async function user() {
  const headers = { accept: "application/json", "x-auth-request-user": "eve" };
  const response = await fetch("/user", { headers, redirect: "manual", cache: "no-store" });
  return response.ok ? response.text() : response.status;
}

const inParallel = () => Promise.all(Array.from({ length: 20 }, user));

async function outliveSession() {
  await report("signed in", [here(), await user()]);
  await sleep(refresh + 1);
  await report("a refresh is due", await inParallel());
  // The first cookie expires meanwhile, so this passes only if the browser gets the refreshed ones.
  const seen = new Set();
  for (const until = Date.now() + lifetime * 1000; Date.now() < until; await sleep(1)) seen.add(await user());
  await report("in use", [...seen]);
  await sleep(lifetime + 1);
  await report("expired", await inParallel());
  location.reload();
}

async function signOut() {
  await report("signed in again", [here(), await user()]);
  location.assign("/oauth2/sign_out?rd=/goodbye");
}

async function end() {
  const next = await report("signed out", [here(), await user()]).then(() => fetch(`${server}/next`));
  if (next.status === 200) location.assign(await next.text());
}

const step = Number(sessionStorage.step ?? 0);
sessionStorage.step = step + 1;
[outliveSession, signOut, end][step]().catch((error) => report("error", String(error)));
