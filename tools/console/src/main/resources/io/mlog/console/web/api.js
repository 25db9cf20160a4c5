// Questions and commands for the broker.
import { useEffect, useState } from './ui.js';
import { loginUrl, url } from './address.js';

const PATIENCE_MS = 45_000;
const REFRESH_MS = 2000;

/** A GET, or with a body a POST. Fails with the broker's sentence, and `status` when it has answered. */
export async function ask(name, parameters, { body, signal, reviver } = {}) {
  let answer, text;
  try {
    answer = await fetch(url(`/api/${name}`, parameters), {
      method: body === undefined ? 'GET' : 'POST',
      body,
      signal: AbortSignal.any([AbortSignal.timeout(PATIENCE_MS), ...(signal ? [signal] : [])]),
    });
    text = await answer.text();
  } catch {
    throw new Error('The broker is not responding');
  }
  if (answer.status === 401) location.assign(loginUrl());
  if (!answer.ok) throw Object.assign(new Error(text.trim() || answer.statusText), { status: answer.status });
  return JSON.parse(text, reviver);
}

/** Changes something; every view then asks anew. */
export async function command(name, parameters, body = '') {
  try {
    const done = await ask(name, parameters, { body });
    dispatchEvent(new Event('changed'));
    return done;
  } catch (problem) {
    if (!problem.status) problem.message += '. The change may have been applied. Check before you try again.';
    throw problem;
  }
}

/** Makes a change with a request of the JSON RPC that is marked for the console. */
export const send = (type, fields = {}) => command(type, {}, JSON.stringify(fields));

/** Waits that long, and on while nobody looks at the page. */
export async function pause(ms) {
  await new Promise(done => setTimeout(done, ms));
  if (document.hidden) await new Promise(done => document.addEventListener('visibilitychange', done, { once: true }));
}

/** The number of commands since the caller appeared. */
export function useChanges() {
  const [changes, setChanges] = useState(0);
  useEffect(() => {
    const changed = () => setChanges(before => before + 1);
    addEventListener('changed', changed);
    return () => removeEventListener('changed', changed);
  }, []);
  return changes;
}

/**
 * Repeats a request, less often if it is slow. Returns `{data, source, problem}`, where `source` is the URL that returned the data.
 * The data is kept if the broker fails, but not if it rejects the request.
 */
export function useAnswer(name, parameters, { everyMs = REFRESH_MS, once = false } = {}) {
  const [state, setState] = useState({});
  const source = url(`/api/${name}`, parameters);
  useEffect(() => {
    const stop = new AbortController();
    (async () => {
      while (!stop.signal.aborted) {
        const began = performance.now();
        try {
          setState({ data: await ask(name, parameters, { signal: stop.signal }), source });
          if (once) return;
          await pause(Math.max(everyMs, Math.min(10_000, 3 * (performance.now() - began))));
        } catch (problem) {
          if (stop.signal.aborted) return;
          setState(before => (problem.status < 500 ? { problem } : { ...before, problem }));
          if (problem.status === 403) return; // each refusal is a line of the audit log
          await pause(REFRESH_MS);
        }
      }
    })();
    return () => stop.abort();
  }, [source, useChanges()]);
  return state;
}
