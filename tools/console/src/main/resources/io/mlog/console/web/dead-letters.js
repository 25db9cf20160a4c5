// The link from a dead letter to its original, and the dialog that replays dead letters.
import { html, useEffect, useState } from './ui.js';
import { recordUrl } from './address.js';
import { ask, command } from './api.js';
import { Action, Dialog } from './dialog.js';
import { plural, second } from './format.js';
import { Problem } from './parts.js';
import { mlog } from './shell.js';
import { Table } from './table.js';

const SHOWN_PROBLEMS = 10;

const letters = count => plural(count, 'dead letter');
const sum = topics => [...topics.values()].reduce((all, count) => all + count, 0);
const rangeOf = ({ partition, offset }) => ({ partition, from: offset, to: offset + 1 });
const linesOf = ranges => ranges.map(({ partition, from, to }) => `${partition} ${from} ${to}`).join('\n');
const shown = data => data?.text ?? html`<i class="quiet">${data ? 'binary' : 'null'}</i>`;

/** Calls `step` until the ranges are done or the dialog is closed, and adds up the results. */
async function runSteps(ranges, signal, step, onProgress) {
  const totals = { topics: new Map(), problems: new Map(), withoutHeaders: 0, unverified: 0, sample: [] };
  for (let rest = ranges; rest.length && !signal.aborted;) {
    const result = await step(linesOf(rest));
    for (const [topic, count] of Object.entries(result.topics)) totals.topics.set(topic, (totals.topics.get(topic) ?? 0) + count);
    for (const { reason, count } of result.problems) totals.problems.set(reason, (totals.problems.get(reason) ?? 0) + count);
    totals.withoutHeaders += result.withoutHeaders;
    totals.unverified += result.unverified;
    if (!totals.sample.length) totals.sample = result.sample;
    rest = result.rest;
    onProgress?.({ ...totals, done: !rest.length });
  }
  return totals;
}

async function preview(group, only, signal) {
  const { topic, ranges } = only ? { topic: only.topic, ranges: [rangeOf(only)] } : await ask('replay-ranges', { group }, { signal });
  const totals = await runSteps(ranges, signal, body => ask('replay-preview', { group, topic }, { body, signal }));
  const effects = [];
  for (const [target, count] of totals.topics) {
    effects.push([`${letters(count)} can be sent back to ${target}.`, ...await ask('replay-effects', { group, topic: target }, { signal })].join(' '));
  }
  if (totals.withoutHeaders) effects.push(`${letters(totals.withoutHeaders)} will be sent without headers: they were not copied, and the original is deleted.`);
  if (totals.unverified) {
    effects.push(`Warning: ${letters(totals.unverified)} of an earlier release had no topic ID. If the topic was deleted and created again, the original that is sent may be another job.`);
  }
  return { ...totals, topic, ranges, effects };
}

/** The pending dead letters that follow the `last` one that is shown. */
async function nextSample(group, { topic, ranges }, last, signal) {
  const [first, ...later] = ranges.slice(ranges.findIndex(range => range.partition === last.partition));
  let step = { sample: [], rest: [{ ...first, from: last.offset + 1 }, ...later] };
  while (!step.sample.length && step.rest.length) step = await ask('replay-preview', { group, topic }, { body: linesOf(step.rest), signal });
  return step.sample;
}

function Selection({ group, plan, signal, chosen, onChange }) {
  const [{ rows, loading, ended, problem }, setState] = useState({ rows: plan.sample });
  function showMore() {
    if (loading) return;
    setState({ rows, loading: true });
    nextSample(group, plan, rows.at(-1), signal)
      .then(next => setState({ rows: [...rows, ...next], ended: !next.length }), failure => setState({ rows, problem: failure }));
  }
  const toggle = letter => onChange(rows.filter(each => chosen.includes(each) !== (each === letter)));
  const columns = [
    ['Select', letter => html`
      <input type="checkbox" aria-label="Select offset ${letter.offset} of partition ${letter.partition}"
        checked=${chosen.includes(letter)} onChange=${() => toggle(letter)} />`, '', false],
    ['Offset', letter => html`<a href=${recordUrl(plan.topic, letter)}>${letter.offset}</a>`, 'number', false],
    ['Failed at', letter => second(letter.timestampMs), 'wide', false],
    ['Deliveries', letter => letter.deliveries ?? '–', 'number wide', false],
    ['Reason', letter => letter.reason ?? '–', 'wide', false],
    ['Key', letter => shown(letter.key), 'clipped', false],
    ['Value', letter => shown(letter.value), 'clipped', false],
  ];
  const more = sum(plan.topics) - rows.length;
  return html`
    <div class="letters"><${Table} label="Pending dead letters" columns=${columns} rows=${rows} /></div>
    <${Problem} of=${problem} />
    ${more > 0 && !ended && html`
      <p class="buttons">
        <span class="quiet">and ${plural(more, 'more dead letter')}</span>
        <button type="button" aria-disabled=${loading} onClick=${showMore}>Show more</button>
      </p>`}`;
}

function shell(group, chosen) {
  const offsets = partition => chosen.filter(letter => letter.partition === partition).map(letter => letter.offset).join();
  return [...new Set(chosen.map(letter => letter.partition))]
    .map(partition => mlog('queue replay', { group, partition, offset: offsets(partition) })).join('\n') || mlog('queue replay', { group });
}

/** `only` is the topic, partition and offset of a single dead letter. */
function Replay({ group, only, onClose }) {
  const [closed] = useState(() => new AbortController());
  const [{ plan, problem }, setPreview] = useState({});
  const [chosen, setChosen] = useState([]);
  const [sent, setSent] = useState();
  useEffect(() => {
    preview(group, only, closed.signal).then(found => setPreview({ plan: found }), failure => setPreview({ problem: failure }));
    return () => closed.abort();
  }, []);

  const count = chosen.length || (plan ? sum(plan.topics) : 0);
  const run = () => runSteps(chosen.length ? chosen.map(rangeOf) : plan.ranges, closed.signal,
    body => command('replay', { group, topic: plan.topic }, body), setSent);
  const problems = [...((sent ?? plan)?.problems ?? [])].slice(0, SHOWN_PROBLEMS);
  return html`
    <${Dialog} title="Replay dead letters" stays verb=${count ? `Replay ${letters(count)}` : 'Replay'} disabled=${!count || sent?.done}
      run=${run} onClose=${onClose} shell=${shell(group, only ? [only] : chosen)}>
      <${Problem} of=${problem} />
      ${!plan && !problem && html`<p class="quiet loading">Loading…</p>`}
      ${sent && html`<p role="status">Replayed ${letters(sum(sent.topics))}${sent.done ? '.' : ' so far…'}</p>`}
      ${!sent && plan?.effects.map(effect => html`<p class="finding note">${effect}</p>`)}
      ${problems.map(([reason, failed]) => html`<p class="finding warning">${letters(failed)} cannot be replayed: ${reason}</p>`)}
      ${plan && !count && !problems.length && html`<p>${only ? 'This dead letter was already replayed or skipped.' : 'No dead letters are pending.'}</p>`}
      ${!sent && !only && count > 0 && html`<${Selection} group=${group} plan=${plan} signal=${closed.signal} chosen=${chosen} onChange=${setChosen} />`}
    <//>`;
}

export const ReplayAction = ({ group, topic }) => html`<${Action} label="Replay dead letters…" needs=${['REPLAY', group, topic]} dialog=${Replay} group=${group} />`;

/** Shows nothing for other records. The last header of a name counts, because the original's headers come first. */
export function DeadLetterUses({ topic, record }) {
  const [origin, partition, offset, group] = ['topic', 'partition', 'offset', 'group']
    .map(name => record.headers.findLast(header => header.key === `__dlq.errors.${name}`)?.value?.text ?? '');
  return /^(?!\.\.?$)[\w.-]{1,249}$/.test(origin) && [partition, offset].every(text => /^\d{1,18}$/.test(text)) && html`
    ${group && html`<${Action} label="Replay…" needs=${['REPLAY', group, topic]} dialog=${Replay} group=${group} only=${{ topic, partition: record.partition, offset: record.offset }} />`}
    <a href=${recordUrl(origin, { partition, offset })}>Original record</a>`;
}
