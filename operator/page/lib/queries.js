// Hooks that keep the server's data current.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Refusal, ask } from "./api.js";

/** @import { State } from "../types.js" */

/** The pause after the server could not be reached, in milliseconds. */
const RETRY = 1000;

/** @typedef {"connected" | "lost" | "unauthorized"} Link */

/** Waits while the tab is hidden, because all tabs share a few connections to the server. */
async function untilVisible() {
  while (document.hidden) await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
}

/** Follows the server's state. Its version increases whenever the files or the cluster change. */
export function useServer() {
  const [state, setState] = useState(/** @type {State | undefined} */ (undefined));
  const [link, setLink] = useState(/** @type {Link} */ ("connected"));
  // It increases when the connection is back, so that the questions that failed meanwhile are asked again.
  const [attempt, setAttempt] = useState(0);
  useLayoutEffect(() => {
    (async () => {
      for (let version = 0, isLost = false; ; await untilVisible()) {
        const poll = new AbortController();
        const abortIfHidden = () => document.hidden && poll.abort();
        document.addEventListener("visibilitychange", abortIfHidden);
        try {
          const next = /** @type {State} */ (await ask("state", JSON.stringify({ version }), poll.signal));
          if (isLost) setAttempt((count) => count + 1);
          isLost = false;
          if (next.version !== version) setState(next);
          version = next.version;
          setLink("connected");
        } catch (error) {
          if (poll.signal.aborted) continue;
          if (error instanceof Refusal && error.status === 401) return setLink("unauthorized");
          [version, isLost] = [0, true];
          setLink("lost");
          await new Promise((resolve) => setTimeout(resolve, RETRY));
        } finally {
          document.removeEventListener("visibilitychange", abortIfHidden);
        }
      }
    })();
  }, []);
  // The first version is assumed, so that the first questions need not wait for the state.
  return { state, link, revision: `${attempt}.${state?.version ?? 1}` };
}

/**
 * @template T
 * @typedef {object} Result
 * @property {T} [data] The last response, which stays while the next one is on its way.
 * @property {string} [error] Why the last question failed.
 * @property {boolean} isPending Whether the response is to another question than the current one.
 */

/**
 * Asks a question, and again whenever it or the revision changes. Only one is on its way at a time, so that fast typing skips
 * questions instead of queueing them.
 * @template T
 * @param {string} name
 * @param {string} revision Nothing is asked while it is empty.
 * @param {object} [question]
 * @param {typeof ask} [send]
 * @returns {Result<T>}
 */
export function useQuery(name, revision, question, send = ask) {
  const body = question && JSON.stringify(question);
  const [result, setResult] = useState(/** @type {{ data?: T, error?: string, body?: string }} */ ({}));
  const wanted = useRef({ revision, body, isBusy: false }).current;
  useLayoutEffect(() => {
    Object.assign(wanted, { revision, body });
    if (!revision) setResult((last) => (last.data || last.error ? {} : last));
    if (wanted.isBusy) return;
    (async () => {
      wanted.isBusy = true;
      for (let sent; wanted.revision && (sent?.revision !== wanted.revision || sent.body !== wanted.body);) {
        const { body } = (sent = { ...wanted });
        try {
          const data = /** @type {T} */ (await send(name, body));
          if (wanted.revision) setResult({ data, body });
        } catch (error) {
          setResult({ error: error instanceof Refusal ? error.message : "postern does not respond", body });
        }
      }
      wanted.isBusy = false;
    })();
  }, [revision, body]);
  if (!revision) return { isPending: false };
  return { data: result.data, error: result.error, isPending: result.body !== body || !("data" in result || result.error) };
}

/**
 * Asks for a slow analysis after the next frame is drawn, because the server and the browser share their processors.
 * @template T
 * @param {string} name
 * @param {string} revision Nothing is asked while it is empty.
 * @returns {Result<T>}
 */
export function useAnalysis(name, revision) {
  return useQuery(name, revision, undefined, async () => {
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    return ask(name);
  });
}

/**
 * Returns a number that increases at an interval while the tab is visible.
 * @param {number} milliseconds
 * @param {boolean} isRunning
 */
export function useTicks(milliseconds, isRunning) {
  const [ticks, setTicks] = useState(0);
  useEffect(() => {
    if (!isRunning) return;
    const timer = setInterval(() => document.hidden || setTicks((count) => count + 1), milliseconds);
    return () => clearInterval(timer);
  }, [isRunning]);
  return ticks;
}
