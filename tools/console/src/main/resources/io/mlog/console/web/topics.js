// The list of topics.
import { html } from './ui.js';
import { parameters, topicUrl } from './address.js';
import { useAnswer } from './api.js';
import { Action } from './dialog.js';
import { bytes, number } from './format.js';
import { Answered, NameFilter, Shell, Title } from './parts.js';
import { mlog } from './shell.js';
import { PagedTable } from './table.js';
import { CreateTopic } from './topic-dialogs.js';

export const TOPIC_COLUMNS = [
  ['Topic', topic => html`<a href=${topicUrl(topic.name)}>${topic.name}</a>`, 'name', 'name'],
  ['Records', topic => number(topic.records), 'number', 'records'],
  ['Records/s', topic => (topic.perSecond === null ? '–' : number(topic.perSecond)), 'number wide', 'perSecond'],
  ['Size', topic => bytes(topic.bytes), 'number', 'bytes'],
];

const REMOTE_SIZE = ['Remote size', topic => (topic.remoteBytes ? bytes(topic.remoteBytes) : '–'), 'number wide', 'remoteBytes'];

const columns = topics => [
  ...TOPIC_COLUMNS,
  ...(topics.some(topic => topic.remoteBytes) ? [REMOTE_SIZE] : []),
  ['Partitions', topic => number(topic.partitions), 'number wide', 'partitions'],
  ['Replication factor', topic => topic.replicas, 'number wide', 'replicas'],
];

export const NewTopic = () => html`<${Action} label="Create topic…" dialog=${CreateTopic} />`;

export const NoTopics = () => html`
  <p>No topics yet. Create a topic, or produce a record to create one automatically:</p>
  <${Shell}>echo hello | ${mlog('produce greetings')}<//>`;

export function Topics() {
  const none = parameters().like ? html`<p>No topic matches this filter.</p>` : html`<${NoTopics} />`;
  return html`
    <${Title} text="Topics"><${NewTopic} /><//>
    <${NameFilter} />
    <${Answered} answer=${useAnswer('topics', parameters())}>${topics => html`
      <${PagedTable} label="Topics" of=${topics} columns=${columns(topics.rows)} id=${topic => topic.name} empty=${none} />`}
    <//>`;
}
