// The list of topics.
import { html } from './ui.js';
import { deletedUrl, parameters, topicUrl } from './address.js';
import { useAnswer } from './api.js';
import { Action } from './dialog.js';
import { bytes, inUnits, number } from './format.js';
import { Answered, NameFilter, Shell, Title } from './parts.js';
import { mlog } from './shell.js';
import { PagedTable } from './table.js';
import { CreateTopic } from './topic-dialogs.js';

/** A total without the partitions that are offline. */
const atLeast = (topic, total) => (topic.partial ? `${total}+` : total);

export const TOPIC_COLUMNS = [
  ['Topic', topic => html`<a href=${topicUrl(topic.name)}>${topic.name}</a>`, 'name', 'name'],
  ['Records', topic => atLeast(topic, number(topic.records)), 'number', 'records'],
  ['Records/s', topic => (topic.perSecond === null ? '–' : number(topic.perSecond)), 'number wide', 'perSecond'],
  ['Size', topic => atLeast(topic, bytes(topic.bytes)), 'number', 'bytes'],
];

const REMOTE_SIZE = ['Remote size', topic => (topic.remoteBytes ? bytes(topic.remoteBytes) : '–'), 'number wide', 'remoteBytes'];

/** The limits have no effect on a topic that is only compacted. */
function retention({ cleanupPolicy, ms, bytes: size }) {
  const limit = (name, value, scope = '') => value >= 0 && value < 2 ** 63 && (inUnits(name, `${value}`) ?? `0 ${name}`) + scope;
  const limits = cleanupPolicy.includes('delete') ? [limit('ms', ms), limit('bytes', size, ' per partition')] : [];
  return limits.filter(Boolean).join(' or ') || 'unlimited';
}

const columns = topics => [
  TOPIC_COLUMNS[0],
  ['Health', ({ health }) => html`<span class=${health === 'healthy' ? 'quiet' : 'late'}>${health}</span>`, 'word', 'health'],
  ...TOPIC_COLUMNS.slice(1),
  ...(topics.some(topic => topic.remoteBytes) ? [REMOTE_SIZE] : []),
  ['Partitions', topic => number(topic.partitions), 'number wide', 'partitions'],
  ['Replication factor', topic => topic.replicas, 'number wide', 'replicas'],
  ['Retention', topic => (topic.retention ? retention(topic.retention) : '–'), 'wide word', 'retention'],
  ['Cleanup policy', topic => topic.retention?.cleanupPolicy ?? '–', 'wide word', 'cleanupPolicy'],
];

export const NewTopic = () => html`<${Action} label="Create topic…" needs="CREATE_TOPIC" dialog=${CreateTopic} />`;

export const NoTopics = () => html`
  <p>No topics yet. Create a topic, or produce a record to create one automatically:</p>
  <${Shell}>echo hello | ${mlog('produce greetings')}<//>`;

export function Topics() {
  const none = parameters().like ? html`<p>No topic matches this filter.</p>` : html`<${NoTopics} />`;
  return html`
    <${Title} text="Topics"><a href=${deletedUrl()}>Deleted topics</a><${NewTopic} /><//>
    <${NameFilter} />
    <${Answered} answer=${useAnswer('topics', parameters())}>${topics => html`
      <${PagedTable} label="Topics" of=${topics} columns=${columns(topics.rows)} id=${topic => topic.name} empty=${none} />`}
    <//>`;
}
