// Reassignments: starting one, their progress, and cancelling one.
import { html, useState } from './ui.js';
import { topicUrl } from './address.js';
import { command, useAnswer } from './api.js';
import { Action, Dialog, useForm } from './dialog.js';
import { number } from './format.js';
import { Choice, Field, Problem } from './parts.js';
import { mlog } from './shell.js';
import { Section } from './table.js';

const HOW = { replicas: 'Change the replication factor', to: 'Choose the brokers', unpin: 'Let the balancer choose the brokers again' };

export function Reassign({ summary: { name: topic, partitions, replicas }, onClose }) {
  const [form, field] = useForm({ how: 'replicas', replicas, to: '' });
  const { partition, how } = form;
  const value = { replicas: form.replicas, to: form.to.replace(/\s*,\s*/g, ',').trim(), unpin: true }[how];
  return html`
    <${Dialog} title="Reassign replicas of ${topic}" verb="Reassign" onClose=${onClose} run=${() => command('reassign', { topic, partition, [how]: value })}
      shell=${mlog('topic reassign', { topic, partition, [how === 'replicas' ? 'replication-factor' : how]: value })}>
      <p>The old replicas keep serving until the new ones are in sync.</p>
      <div class="fields">
        <${Choice} label="Change" options=${HOW} ...${field('how')} />
        <${Field} label="Partition" type="number" min="0" max=${partitions - 1} placeholder="all" ...${field('partition')} />
      </div>
      ${how === 'replicas' && html`<${Field} label="Replication factor" type="number" min="1" required ...${field('replicas')} />`}
      ${how === 'to' && html`
        <${Field} label="Node IDs, preferred leader first" required placeholder="node-2,node-3" ...${field('to')} />
        <p class="quiet">The balancer does not move partitions whose brokers you have chosen.</p>`}
    <//>`;
}

const nameOf = ({ move }) => `${move.topic}-${move.partition}`;

function Cancel({ move: { topic, partition, replicas }, onClose }) {
  // A refresh can show the next reassignment of the partition behind the dialog.
  const [shown] = useState(replicas.join(','));
  return html`
    <${Dialog} title="Cancel the reassignment of ${topic}-${partition}" verb="Cancel reassignment" danger onClose=${onClose}
      run=${() => command('reassign', { topic, partition, cancel: 1, shown })} shell=${mlog('topic reassign', { topic, partition, cancel: true })}>
      <p>The partition keeps its original replicas, and the copied data is deleted. The balancer can plan the same move again.</p>
    <//>`;
}

const progress = row => (row.percent === null ? '–' : html`
  <progress class="wide" aria-label="Progress of ${nameOf(row)}" max="100" value=${row.percent} />${` ${row.percent} %`}`);

const COLUMNS = [
  ['Partition', row => html`<a href="${topicUrl(row.move.topic)}/partitions">${nameOf(row)}</a>`, 'name'],
  ['Adding', ({ move }) => move.adding.join(', ') || '–', 'word'],
  ['Removing', ({ move }) => move.removing.join(', ') || '–', 'wide word'],
  ['Copied', progress, 'whole', 'percent'],
  ['Actions', row => html`<${Action} label="Cancel…" name="Cancel the reassignment of ${nameOf(row)}" needs="ALTER_CLUSTER" dialog=${Cancel} move=${row.move} />`, 'actions'],
];

/** Those of a `topic`, or else of the cluster; nothing if there are none. */
export function Reassignments({ topic }) {
  const { data, problem } = useAnswer('reassignments', { topic });
  return html`
    ${problem?.status !== 403 && html`<${Problem} of=${problem} />`}
    ${data && html`<${Section} label="Reassignments in progress" columns=${COLUMNS} rows=${data.rows} id=${nameOf} />`}
    ${data?.all > data?.rows.length && html`<p class="quiet">Showing ${data.rows.length} of ${number(data.all)} reassignments.</p>`}`;
}
