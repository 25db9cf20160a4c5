// The data that the cluster keeps after a deletion, and the dialogs that restore or discard it.
import { html, useState } from './ui.js';
import { go, parameters, topicUrl, url } from './address.js';
import { command, useAnswer } from './api.js';
import { Action, Dialog, useForm } from './dialog.js';
import { bytes, inUnits, plural, second } from './format.js';
import { Answered, Field, NameFilter, Problem, Title } from './parts.js';
import { mlog } from './shell.js';
import { PagedTable, Section } from './table.js';

/** The label of each cause, and what a restore returns. */
const CAUSES = {
  deletion: ['Topic deleted', 'The topic returns with its records at their original offsets, its configs and the offsets of its groups.'],
  retention: ['Retention shortened', 'The removed records return as a separate topic, at their original offsets and with unlimited retention.'],
  'unknown-directory': ['Set aside: unknown directory', 'The directories that the brokers have set aside return as a topic.'],
  truncation: ['Set aside: truncated records', 'The truncated records return as a separate topic, at their original offsets.'],
};

const isSetAside = entry => entry.untilMs === null;

function Restore({ entry: { topic, topicId, cause }, onClose }) {
  const [form, , set] = useForm({});
  // The plan is not renewed while the user types, because each plan queries every broker.
  const [tried, setTried] = useState({ attempt: 0 });
  const { reclaim } = form;
  const question = { topic, topicId, ...tried, reclaim };
  const { data, source, problem } = useAnswer('undelete-plan', question, { once: true });
  const plan = source === url('/api/undelete-plan', question) ? data : undefined;
  const as = reclaim ? topic : form.as ?? plan?.newName ?? topic;
  const isTaken = cause === 'deletion' && tried.attempt === 0 && plan && plan.newName !== topic;
  const warnings = plan?.warnings ?? [];
  async function run() {
    try {
      go(topicUrl((await command('undelete', { topic, topicId, as, reclaim }, warnings.join('\n'))).newName));
    } catch (rejected) {
      // The broker also rejects a request if there is a warning that the dialog has not shown.
      if (!reclaim) set('as', as);
      setTried({ as, attempt: tried.attempt + 1 });
      throw rejected;
    }
  }
  return html`
    <${Dialog} title="Restore ${topic}" verb=${warnings.length ? 'Restore anyway' : 'Restore topic'} disabled=${!plan && !problem}
      run=${run} onClose=${onClose} shell=${mlog('topic undelete', { id: topicId, ...(reclaim ? { 'reclaim-name': true } : { as }) }, topic)}>
      <p>${CAUSES[cause]?.[1]}</p>
      ${!plan && !problem && html`<p class="quiet loading">Checking which records the brokers have…</p>`}
      ${tried.attempt === 0 && html`<${Problem} of=${problem} />`}
      ${warnings.map(warning => html`<p class="finding warning">${warning}</p>`)}
      ${plan?.notes?.map(note => html`<p>${note}</p>`)}
      ${isTaken && html`<p>The name ${topic} is not available. Choose another name, or take it back.</p>`}
      ${cause === 'deletion' && (isTaken || tried.attempt > 0 || 'reclaim' in form) && html`
        <label class="check">
          <input type="checkbox" checked=${Boolean(reclaim)} onChange=${event => set('reclaim', event.target.checked ? 1 : '')} />
          Take the name back, and rename the topic that has it
        </label>`}
      <${Field} label="Name of the restored topic" required disabled=${Boolean(reclaim)} value=${as} onInput=${event => set('as', event.target.value)} />
    <//>`;
}

function Discard({ entry, onClose }) {
  const { topic, topicId } = entry;
  const [{ typed }, field] = useForm({});
  return html`
    <${Dialog} title="Discard the kept data of ${topic}" verb="Discard" danger disabled=${typed !== topic} onClose=${onClose}
      run=${() => command('discard', { topic, topicId, setAside: isSetAside(entry) ? 1 : '' })}
      shell=${mlog('topic discard', { id: topicId, 'set-aside': isSetAside(entry) }, topic)}>
      <p>This permanently deletes the kept data. It cannot be undone. An existing topic with the same name is not affected.</p>
      ${isSetAside(entry) && html`<p class="finding warning">This may be the only copy of its records. An offline broker keeps its files until you discard them again.</p>`}
      <${Field} label="Type the topic name to confirm" ...${field('typed')} />
    <//>`;
}

function keptUntil(entry) {
  if (entry.lost) return 'files dropped';
  return isSetAside(entry) ? 'no expiry' : second(entry.untilMs);
}

const columns = entries => [
  ['Topic', entry => entry.topic, 'name', 'topic'],
  ['Cause', entry => CAUSES[entry.cause]?.[0] ?? entry.cause, 'word', 'cause'],
  ['Size on all brokers', entry => bytes(entry.localBytes), 'number wide', 'localBytes'],
  ...(entries.some(entry => entry.remoteBytes) ? [['Remote size', entry => bytes(entry.remoteBytes), 'number wide', 'remoteBytes']] : []),
  ['Since', entry => (entry.sinceMs === null ? '–' : second(entry.sinceMs)), 'wide word', 'sinceMs'],
  ['Kept until', keptUntil, 'word', 'untilMs'],
  ...(entries.some(entry => entry.problem) ? [['Missing or unknown', entry => entry.problem]] : []),
  ['Actions', entry => html`
    <${Action} label="Restore…" name="Restore ${entry.topic}" needs=${['UNDELETE', entry.topic]} dialog=${Restore} entry=${entry} />
    <${Action} label="Discard…" name="Discard ${entry.topic}" needs=${['DELETE_TOPIC', entry.topic]} dialog=${Discard} entry=${entry} />`, 'actions'],
];

const DISCARD_COLUMNS = [
  ['Topic', discard => discard.topic, 'name'],
  ['Waiting for', ({ brokers, store }) => [...brokers, ...(store ? ['the remote store'] : [])].join(', ')],
];

const period = windowMs => (windowMs > 0
  ? `Deleted topics, and records that a shortened retention has removed, are kept for ${inUnits('ms', `${windowMs}`)}. A broker drops them earlier if its disk needs the space.`
  : 'This cluster keeps no deleted topics, so deletions are final.');

export function DeletedTopics() {
  const none = html`<p>${parameters().like ? 'No kept data matches this filter.' : 'There is nothing to restore.'}</p>`;
  return html`
    <${Title} text="Deleted topics" />
    <${NameFilter} />
    <${Answered} answer=${useAnswer('deleted-topics', parameters(), { everyMs: 5000 })}>${({ windowMs, entries, discards, unreachable }) => html`
      <p class="quiet">${period(windowMs)}</p>
      <${PagedTable} label="Deleted topics" of=${entries} columns=${columns(entries.rows)} id=${entry => entry.topicId} empty=${none}
        gaps=${unreachable.length ? [`${unreachable.join(', ')} did not respond, so sizes can be too low, and data that was set aside can be missing.`] : []} />
      <${Section} label="Unfinished discards" columns=${DISCARD_COLUMNS} rows=${discards.rows} id=${discard => discard.topicId} />
      ${discards.all > discards.rows.length && html`<p class="quiet">${plural(discards.all - discards.rows.length, 'more discard is', 'more discards are')} unfinished.</p>`}`}
    <//>`;
}
