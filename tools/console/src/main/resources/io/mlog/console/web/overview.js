// The first page: whether anything is wrong, who is behind, what is busy.
import { here, parameters, url } from './address.js';
import { html } from './ui.js';
import { useAnswer } from './api.js';
import { bytes, number, plural } from './format.js';
import { Findings } from './findings.js';
import { History } from './history.js';
import { Answered, Gaps, Shell, Title } from './parts.js';
import { groupColumns, NoGroups } from './groups.js';
import { mlog } from './shell.js';
import { Table } from './table.js';
import { NewTopic, NoTopics, TOPIC_COLUMNS } from './topics.js';

function verdict({ data, problem }) {
  if (problem || !data) return 'Overview';
  if (data.unexamined || data.partial || data.groupGaps.length) return data.findings.all ? `At least ${plural(data.findings.all, 'issue')} found` : 'Overview';
  if (data.findings.all) return `${plural(data.findings.all, 'issue')} found`;
  return data.notes.rows.some(({ cause }) => /^DEAD_LETTERS_|^RECORDS_DISCARDED$/.test(cause)) ? 'Some jobs have failed' : 'No issues found';
}

const Top = ({ title, of, gaps = [], columns, more, empty }) => html`
  <section>
    <h2>${title}</h2>
    <${Gaps} of=${gaps} />
    ${of.all ? html`<${Table} label=${title} columns=${columns} rows=${of.rows} id=${row => row.name} />` : gaps.length === 0 && empty}
    ${of.all > of.rows.length && html`<p><a href=${url(`/${more}`)}>View all ${number(of.all)} ${more}</a></p>`}
  </section>`;

const size = all => (all.remoteBytes ? `${bytes(all.bytes)} local, ${bytes(all.remoteBytes)} remote` : bytes(all.bytes));

const partitions = ({ partitions: own, internalPartitions: internal }) =>
  plural(own, 'partition') + (internal ? ` (${number(own + internal)} including internal topics)` : '');

const atLeast = partial => (partial ? 'at least ' : '');

const totals = all => [
  plural(all.brokers, 'broker'), plural(all.topics.all, 'topic'), partitions(all),
  `${atLeast(all.partialTotals)}${plural(all.records, 'record')} (${size(all)})`,
  atLeast(all.groupGaps.length) + plural(all.groups.all, 'consumer group'),
].join(' · ');

function Omitted({ findings, notes, unexamined }) {
  const omitted = findings.all + notes.all - findings.rows.length - notes.rows.length;
  return html`
    ${unexamined > 0 && html`
      <p>${plural(unexamined, 'more group')} may have issues: this page checks only 30 groups. <a href=${here({ allGroups: 1 })}>Check all groups</a></p>`}
    ${omitted > 0 && html`
      <p>To list ${plural(omitted, 'more finding')} with the same causes, run:</p>
      <${Shell}>${mlog('why cluster')}<//>`}`;
}

export function Overview() {
  const { allGroups } = parameters();
  const answer = useAnswer('overview', { allGroups }, allGroups ? { everyMs: 15_000 } : {});
  return html`
    <${Title} text=${verdict(answer)}><${NewTopic} /><//>
    <${Answered} answer=${answer}>${all => html`
      <p class="quiet">${totals(all)}</p>
      <${Findings} of=${[...all.findings.rows, ...all.notes.rows]} />
      <${Omitted} ...${all} />
      <${History} brokers="1" groups=${all.groups.rows.map(group => group.name)} />
      <div class="halves">
        <${Top} title="Groups with the highest time lag" of=${all.groups} gaps=${all.groupGaps} columns=${groupColumns(all.groups.rows, { detailed: false })}
          more="groups" empty=${html`<${NoGroups} />`} />
        <${Top} title="Busiest topics" of=${all.topics} columns=${TOPIC_COLUMNS}
          more="topics" empty=${html`<${NoTopics} />`} />
      </div>`}
    <//>`;
}
