// Prints the results of http-cache-tests for a proxy. The suite's own command runs 100 tests at once, so that on a busy machine
// responses with a lifetime of two seconds expire before they are asked for again.

import { createRequire } from "node:module";

const [suite, base] = process.argv.slice(2);
const AT_ONCE = 12;
const { default: groups } = await import(`${suite}/tests/index.mjs`);
const { runTests, getResults } = await import(`${suite}/client/runner.mjs`);

await runTests(groups, createRequire(`${suite}/cli.mjs`)("node-fetch"), false, base, AT_ONCE);
console.log(JSON.stringify(getResults()));
