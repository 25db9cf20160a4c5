// Setting a group back or forward, in three steps: look, set exactly what was shown, put it back.
import { html, useRef, useState } from './ui.js';
import { url } from './address.js';
import { ask, command } from './api.js';
import { Dialog, useForm } from './dialog.js';
import { fromField, iso, number, plural, toField } from './format.js';
import { Field, recordsBetween } from './parts.js';
import { mlog } from './shell.js';
import { Table } from './table.js';

const SHOWN_MOVES = 20;
const TARGETS = { time: 'Timestamp', start: 'Earliest offset', end: 'Latest offset', offset: 'Specific offset' };
const MOVE_COLUMNS = [
  ['Partition', ({ partition }) => `${partition.topic}-${partition.partition}`],
  ['Current offset', move => (move.from === null ? 'none' : number(move.from)), 'number'],
  ['New offset', move => number(move.to), 'number'],
];

const keyOf = ({ topic, partition }) => `${topic} ${partition}`;

const setOffsets = (group, offsets) =>
  command('set-offsets', { group }, offsets.map(each => `${keyOf(each)} ${each.offset}`).join('\n'));

/**
 * Sets the offsets of `moves`, and returns the moves with the offsets that were really replaced.
 * A repeated request reports its own offsets as replaced, so `unsure` keeps those from before an attempt with an unknown result.
 */
async function reset(question, moves, unsure) {
  const now = new Map((await ask('plan', question)).map(move => [keyOf(move.partition), move]));
  const earlier = unsure.current ?? now;
  const response = await setOffsets(question.group, moves.map(move => ({ ...move.partition, offset: move.to }))).catch(problem => {
    if (!(problem.status < 500)) unsure.current = earlier;
    throw problem;
  });
  const before = new Map(response.filter(each => each.offset >= 0).map(each => [keyOf(each), each.offset]));
  return moves.map(move => {
    const key = keyOf(move.partition);
    const from = before.get(key) ?? null;
    return { ...move, from: from === move.to ? (earlier.get(key) ?? now.get(key)).from : from };
  });
}

function effect(moves) {
  const again = moves.reduce((all, { from, to, gaps }) => all + recordsBetween(gaps, to, from ?? to), 0);
  const skipped = moves.reduce((all, { from, to, gaps }) => all + recordsBetween(gaps, from ?? to, to), 0);
  const fresh = moves.filter(move => move.from === null).length;
  return [
    again && `${plural(again, 'record')} will be consumed again.`,
    skipped && `${plural(skipped, 'record')} will be skipped.`,
    fresh && `${plural(fresh, 'partition')} had no committed offset, so the reset cannot be undone there.`,
  ].filter(Boolean).join(' ') || 'The committed offsets do not change.';
}

const Target = ({ form, field, topics }) => html`
  <div class="fields">
    <label>
      <span>Topic</span>
      <select ...${field('topic')}>
        <option value="">All topics</option>
        ${topics.map(topic => html`<option value=${topic}>${topic}</option>`)}
      </select>
    </label>
    ${form.topic && html`<${Field} label="Partition" type="number" min="0" placeholder="all" ...${field('partition')} />`}
  </div>
  <div class="fields">
    <label>
      <span>Reset to</span>
      <select ...${field('to')}>${Object.entries(TARGETS).map(([to, label]) => html`<option value=${to}>${label}</option>`)}</select>
    </label>
    ${form.to === 'time' && html`<${Field} label="Timestamp" type="datetime-local" step="1" required ...${field('time')} />`}
    ${form.to === 'offset' && html`<${Field} label="Offset" type="number" min="0" required ...${field('offset')} />`}
  </div>`;

export function Seek({ group, topics, onClose }) {
  const [form, field] = useForm({ to: 'time', time: toField(Date.now() - 3_600_000).slice(0, 16) });
  const [plan, setPlan] = useState({});
  const [done, setDone] = useState();
  const unsure = useRef();
  const frame = { title: 'Reset offsets', onClose };

  if (done) {
    const before = done.filter(move => move.from !== null).map(move => ({ ...move.partition, offset: move.from }));
    return html`
      <${Dialog} ...${frame} verb="Restore previous offsets" run=${() => setOffsets(group, before)}
        disabled=${!before.length} shell=${before.map(offset => mlog('group seek', { group, ...offset })).join('\n')}>
        <p role="status">The offsets were reset. ${effect(done)} To restore the previous offsets later, save the commands below.</p>
      <//>`;
  }

  const scope = { group, topic: form.topic, partition: form.topic && form.partition };
  const question = { ...form, ...scope, time: fromField(form.time) };
  const moves = plan.of === url('', question) ? plan.moves : undefined;
  const look = async () => setPlan({
    of: url('', question),
    moves: await ask('plan', question),
    warnings: (await ask('preview', { change: 'group', group }, { body: '' })).lines,
  });
  const set = async () => setDone(await reset(question, moves, unsure));
  const target = { time: { at: iso(question.time) }, offset: { offset: form.offset } }[form.to] ?? { [form.to]: true };
  return html`
    <${Dialog} ...${frame} stays verb=${moves ? 'Reset offsets' : 'Preview'} run=${moves ? set : look}
      shell=${mlog('group seek', { ...scope, ...target, 'dry-run': !moves })}>
      <${Target} form=${form} field=${field} topics=${topics} />
      ${moves && html`
        ${plan.warnings.map(warning => html`<p class="finding warning">${warning}</p>`)}
        <p class="finding note" role="status">${effect(moves)}</p>
        <${Table} label="Current and new offsets" columns=${MOVE_COLUMNS} rows=${moves.slice(0, SHOWN_MOVES)} />
        ${moves.length > SHOWN_MOVES && html`<p class="quiet">and ${plural(moves.length - SHOWN_MOVES, 'more partition')}</p>`}`}
    <//>`;
}
