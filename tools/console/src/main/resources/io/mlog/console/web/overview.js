// The first page: whether anything is wrong, who is behind, what is busy.
import { url } from './address.js';
import { html } from './ui.js';
import { useAnswer } from './api.js';
import { bytes, number, plural } from './format.js';
import { Answered, Findings, Shell, Table, Title } from './parts.js';
import { groupColumns, NoGroups } from './groups.js';
import { mlog } from './shell.js';
import { NewTopic, NoTopics, TOPIC_COLUMNS } from './topics.js';

function verdict({ data, problem }) {
  if (problem || !data) return 'Overview';
  return data.findings.all ? `${plural(data.findings.all, 'issue')} found` : 'No issues found';
}

const Top = ({ title, of, columns, more, empty }) => html`
  <section>
    <h2>${title}</h2>
    ${of.all ? html`<${Table} label=${title} columns=${columns} rows=${of.rows} id=${row => row.name} />` : empty}
    ${of.all > of.rows.length && html`<p><a href=${url(`/${more}`)}>View all ${number(of.all)} ${more}</a></p>`}
  </section>`;

const totals = all => [
  plural(all.brokers, 'broker'), plural(all.topics.all, 'topic'), plural(all.partitions, 'partition'),
  `${plural(all.records, 'record')} (${bytes(all.bytes)})`, plural(all.groups.all, 'consumer group'),
].join(' · ');

export function Overview() {
  const answer = useAnswer('overview');
  return html`
    <${Title} text=${verdict(answer)}><${NewTopic} /><//>
    <${Answered} answer=${answer}>${all => html`
      <p class="quiet">${totals(all)}</p>
      <${Findings} of=${all.findings.rows} />
      ${all.findings.all > all.findings.rows.length && html`
        <p>Only the most severe issues are shown. To list all of them, run:</p><${Shell}>${mlog('why cluster')}<//>`}
      <div class="halves">
        <${Top} title="Consumer groups by time lag" of=${all.groups} columns=${groupColumns(all.groups.rows, { detailed: false })}
          more="groups" empty=${html`<${NoGroups} />`} />
        <${Top} title="Topics by throughput" of=${all.topics} columns=${TOPIC_COLUMNS}
          more="topics" empty=${html`<${NoTopics} />`} />
      </div>`}
    <//>`;
}
