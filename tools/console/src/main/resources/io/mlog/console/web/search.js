// Searching and following, step by step. The page holds the cursor; the broker keeps nothing.
import { useEffect, useRef, useState } from './ui.js';
import { url } from './address.js';
import { ask, pause, useChanges } from './api.js';
import { recordLine } from './format.js';
import { brokerFormats } from './record-formats.js';

const PAGE = 50;
const MOST_FOLLOWED = 200;
const FOLLOW_MS = 500;
const MOST_DOWNLOADED = 10_000;
const MOST_DOWNLOADED_CHARS = 100e6;
const BEGINNING = { records: [], columns: [], missed: [], passed: 0, skipped: 0, cursor: '' };

/** Behind a load balancer, a step may reach a broker of an earlier release, which ignores parameters that it does not know. */
async function askStep(name, query, options) {
  const step = await ask(name, { ...query, ...brokerFormats(query) }, options);
  if (!step.columns && (query.where || query.columns || query.keyFormat || query.valueFormat)) {
    throw new Error('This broker runs a release without filter expressions, formats and columns. Search without them, or upgrade all brokers.');
  }
  return { columns: [], ...step };
}

/** Goes on until there is one more page of records, or nothing left. */
async function search(query, from, signal, show) {
  const wanted = from.records.length + PAGE;
  let state = from;
  while (state.left !== 0 && state.records.length < wanted) {
    const step = await askStep('search', { ...query, max: wanted - state.records.length }, { body: state.cursor, signal });
    state = {
      ...step,
      records: [...state.records, ...step.records],
      missed: [...new Set([...state.missed, ...step.missed])],
      passed: state.passed + step.passed,
    };
    show(state);
  }
}

/** Goes on until it is stopped or refused, also across a restart of the broker. */
async function follow(query, from, signal, show) {
  let state = from;
  for (;;) {
    try {
      const step = await askStep('follow', query, { body: state.cursor, signal });
      state = {
        ...step,
        records: [...step.records, ...state.records].slice(0, MOST_FOLLOWED),
        passed: state.cursor ? state.passed + step.passed : 0,
        skipped: state.cursor ? state.skipped + step.left : 0,
      };
      show(state);
    } catch (problem) {
      if (signal.aborted || problem.status < 500) throw problem;
      show({ ...state, problem });
    }
    await pause(FOLLOW_MS);
  }
}

/** The state of the search that `query` describes, with functions that steer it. */
export function useSearch(query) {
  const [state, setState] = useState({ ...BEGINNING, busy: true });
  const running = useRef();

  async function run(from) {
    running.current?.abort();
    running.current = new AbortController();
    const { signal } = running.current;
    const show = next => signal.aborted || setState({ ...next, busy: true });
    show({ ...from, problem: undefined });
    const problem = await (query.follow ? follow : search)(query, from, signal, show).catch(failure => failure);
    if (!signal.aborted) setState(last => ({ ...last, busy: false, problem }));
  }

  function stop() {
    running.current?.abort();
    setState(last => ({ ...last, busy: false }));
  }

  useEffect(() => {
    run(BEGINNING);
    return () => running.current.abort();
  }, [url('', query), useChanges()]);
  return { ...state, stop, more: () => run(state), again: () => run(BEGINNING) };
}

/** JavaScript's numbers would round a timestamp that a producer has given in nanoseconds. */
const keepDigits = (name, value, context) => (name === 'timestampMs' && !Number.isSafeInteger(value) ? JSON.rawJSON(context.source) : value);

/** Saves the whole matches as lines of JSON, the oldest first; tells their number, and whether these are all. */
export async function download(query, signal) {
  const lines = [];
  let chars = 0;
  let missed = false;
  let step = BEGINNING;
  while (step.left !== 0 && lines.length < MOST_DOWNLOADED && chars < MOST_DOWNLOADED_CHARS) {
    step = await askStep('search', { ...query, columns: '', whole: 1, max: MOST_DOWNLOADED - lines.length }, { body: step.cursor, signal, reviver: keepDigits });
    missed ||= step.missed.length > 0;
    for (const record of step.records) {
      lines.push(`${recordLine(record)}\n`);
      chars += lines.at(-1).length;
    }
  }
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(query.oldest ? lines : lines.reverse(), { type: 'application/octet-stream' }));
  link.download = `${query.topic}.jsonl`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  return { count: lines.length, all: step.left === 0 && !missed };
}
