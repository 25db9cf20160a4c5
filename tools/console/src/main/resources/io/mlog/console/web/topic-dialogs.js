// Creating, growing and deleting a topic, and deleting its records.
import { html } from './ui.js';
import { go, topicUrl, url } from './address.js';
import { command } from './api.js';
import { Dialog, useForm } from './dialog.js';
import { number } from './format.js';
import { Field } from './parts.js';
import { PreviewedDialog } from './preview.js';
import { mlog } from './shell.js';

export function CreateTopic({ onClose }) {
  const [{ configs, ...shape }, field, set] = useForm({ topic: '', partitions: '1', configs: '' });
  const run = async () => go(topicUrl(await command('create-topic', shape, configs)));
  const config = configs.split('\n').map(line => line.trim().replace(/\s*=\s*/, '='));
  return html`
    <${Dialog} title="Create a topic" verb="Create" run=${run} onClose=${onClose}
      shell=${mlog('topic create', { topic: shape.topic, partitions: shape.partitions, 'replication-factor': shape.replicas, keyed: Boolean(shape.keyed), config })}>
      <${Field} label="Name" required ...${field('topic')} />
      <div class="fields">
        <${Field} label="Partitions" type="number" min="1" ...${field('partitions')} />
        <${Field} label="Replication factor" type="number" min="1" placeholder="default" ...${field('replicas')} />
      </div>
      <label class="check">
        <input type="checkbox" checked=${Boolean(shape.keyed)} onChange=${event => set('keyed', event.target.checked ? 1 : '')} />
        Keyed: lookups, conditions and deduplication. Keeps all records, and cannot gain partitions.
      </label>
      <label>
        <span>Topic configs, one per line</span>
        <textarea rows="2" placeholder="retention.ms=7d" ...${field('configs')} />
      </label>
    <//>`;
}

export function AddPartitions({ summary, onClose }) {
  const [form, field] = useForm({ topic: summary.name, partitions: summary.partitions + 1 });
  return html`
    <${PreviewedDialog} title="Add partitions" verb="Add" onClose=${onClose} change=${{ change: 'partitions', ...form }}
      run=${identity => command('alter-topic', { ...form, identity })} shell=${mlog('topic alter', form)}>
      <p>Adding partitions can change the partition to which a key is written. Partitions cannot be removed later.</p>
      <${Field} label="Total number of partitions" type="number" required min=${summary.partitions + 1} ...${field('partitions')} />
    <//>`;
}

/** Opens with the `offset` of a record, or with the `log` whose offsets can be chosen. */
export function DeleteRecords({ topic, partition, offset: first = '', log, onClose }) {
  const [{ offset, typed }, field] = useForm({ offset: String(first) });
  return html`
    <${PreviewedDialog} title="Delete records of ${topic}-${partition}" verb="Delete records" danger disabled=${typed !== topic} onClose=${onClose}
      change=${{ change: 'records', topic, partition, offset }}
      run=${identity => command('delete-records', { topic, partition, offset, identity })} shell=${mlog('topic delete-records', { topic, partition, 'before-offset': offset })}>
      <p>This permanently deletes every record of the partition below the offset, even if a consumer has not read it yet.</p>
      ${log && html`<p class="quiet">The log starts at offset ${number(log.start)}. To delete all of its records, enter ${log.end}.</p>`}
      <${Field} label="First offset to keep" type="number" required min="0" ...${field('offset')} />
      <${Field} label="Type the topic name to confirm" ...${field('typed')} />
    <//>`;
}

export function DeleteTopic({ summary: { name: topic }, onClose }) {
  const [{ typed }, field] = useForm({});
  const run = async identity => {
    await command('delete-topic', { topic, identity });
    go(url('/topics'));
  };
  return html`
    <${PreviewedDialog} title="Delete ${topic}" verb="Delete" danger disabled=${typed !== topic} run=${run} onClose=${onClose}
      change=${{ change: 'deletion', topic }} shell=${mlog('topic delete', { topic })}>
      <p>Clients lose access to the topic and all of its records at once.</p>
      <${Field} label="Type the topic name to confirm" ...${field('typed')} />
    <//>`;
}
