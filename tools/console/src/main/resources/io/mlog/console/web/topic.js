// A topic: its frame, its partitions with their readers, its settings.
import { html } from './ui.js';
import { parameters, topicUrl } from './address.js';
import { useAnswer } from './api.js';
import { Action } from './dialog.js';
import { bytes, number, plural } from './format.js';
import { Answered, Findings, Paging, Table, Title, Track } from './parts.js';
import { groupColumns } from './groups.js';
import { RecordPage } from './record.js';
import { Records } from './records.js';
import { AddPartitions, ChangeConfig, DeleteTopic } from './topic-dialogs.js';
import { WriteRecord } from './write.js';

const TABS = { '': 'Records', partitions: 'Partitions and consumers', settings: 'Configs' };
const VIEWS = new Map([['partitions', Partitions], ['settings', Settings], ['record', RecordPage]]);

const totals = summary => [
  `${plural(summary.records, 'record')} (${bytes(summary.bytes)})`,
  plural(summary.partitions, 'partition'),
  `replication factor ${summary.replicas}`,
  summary.perSecond && `${plural(summary.perSecond, 'record')} per second`,
].filter(Boolean).join(' · ');

export function Topic({ topic, tab }) {
  const answer = useAnswer('topic', { topic });
  return html`
    <${Title} text=${topic}>
      ${answer.data?.internal === false && html`<${Action} label="Produce record…" dialog=${WriteRecord} topic=${topic} />`}
    <//>
    <${Answered} answer=${answer}>${({ summary, findings, internal }) => html`
      <p class="quiet">${totals(summary)}</p>
      <${Findings} of=${findings} own="topic" />
      <nav class="tabs" aria-label="Topic views">${Object.entries(TABS).map(([path, label]) => html`
        <a href=${topicUrl(topic) + (path && `/${path}`)} aria-current=${path === tab ? 'page' : undefined}>${label}</a>`)}
      </nav>
      <${VIEWS.get(tab) ?? Records} topic=${topic} summary=${summary} internal=${internal} />`}
    <//>`;
}

function replicas({ replicas: all, isr, well }) {
  const lacking = all.filter(node => !isr.includes(node));
  const without = lacking.length ? ` (missing: ${lacking.join(', ')})` : '';
  return html`<span class=${well ? '' : 'late'}>${isr.length} of ${all.length}${without}</span>`;
}

const PARTITION_COLUMNS = [
  ['Partition', row => row.partition],
  ['Leader', row => row.leader ?? html`<span class="late">none</span>`],
  ['ISR', replicas],
  ['Log start offset', ({ log }) => log && number(log.start), 'number wide'],
  ['Committed offsets', ({ log, readers }) => log && html`<${Track} ...${log} readers=${readers} />`, 'wide'],
  ['High watermark', ({ log }) => log && number(log.end), 'number'],
  ['Size', ({ log }) => log && bytes(log.bytes), 'number wide'],
];

function Partitions({ topic }) {
  return html`
    <${Answered} answer=${useAnswer('partitions', { ...parameters(), topic })}>${({ partitions, readers }) => html`
      <h2>Consumer groups</h2>
      ${readers.all
        ? html`<${Table} label="Consumer groups" columns=${groupColumns(readers.rows)} rows=${readers.rows} id=${row => row.name} />`
        : html`<p>No consumer group has committed an offset for this topic.</p>`}
      ${readers.all > readers.rows.length && html`<p class="quiet">Showing the ${readers.rows.length} of ${number(readers.all)} groups with the highest time lag.</p>`}
      <h2>Partitions</h2>
      <${Table} label="Partitions" columns=${PARTITION_COLUMNS} rows=${partitions.rows} />
      <${Paging} of=${partitions} />`}
    <//>`;
}

function Settings({ topic, summary, internal }) {
  const columns = [
    ['Config', config => (config.source === 'topic' ? html`<strong>${config.name}</strong>` : config.name)],
    ['Source', config => config.source, 'wide'],
    ['Value', config => html`
      <div class="apart">
        <code>${config.value}</code>
        <${Action} label="Change…" name="Change ${config.name}" dialog=${ChangeConfig} topic=${topic} config=${config} />
      </div>`],
  ];
  const ownFirst = (one, other) => (other.source === 'topic') - (one.source === 'topic');
  return html`
    ${!internal && html`
      <div class="buttons">
        <${Action} label="Add partitions…" dialog=${AddPartitions} summary=${summary} />
        <${Action} label="Delete topic…" dialog=${DeleteTopic} summary=${summary} />
      </div>`}
    <${Answered} answer=${useAnswer('configs', { topic }, { everyMs: 10_000 })}>${configs => (configs.length
      ? html`<${Table} label="Topic configs" columns=${columns} rows=${configs.toSorted(ownFirst)} id=${row => row.name} />`
      : html`<p>You are not authorized to view the configs of this topic.</p>`)}
    <//>`;
}
