// Cluster links: their progress, and what prevents a cutover.
import { html } from './ui.js';
import { linkUrl, parameters, topicUrl } from './address.js';
import { command, useAnswer } from './api.js';
import { Action, Dialog } from './dialog.js';
import { Findings, isOfLink } from './findings.js';
import { bytes, duration, number, plural } from './format.js';
import { Answered, NameFilter, Shell, Title } from './parts.js';
import { mlog, quoted } from './shell.js';
import { PagedTable, Table } from './table.js';

// Each refresh queries every broker, and for one link also its source.
const REFRESH = { everyMs: 5000 };

const linkCommand = (verb, name, flags) => mlog(`link ${verb} ${quoted(name)}`, flags);
const rate = bytesPerSecond => `${bytes(bytesPerSecond)}/s`;
const whileCopying = cell => row => (['promoting', 'promoted', 'fenced', 'rolled-back'].includes(row.state) ? '–' : cell(row.progress, row.name));

function copied({ copiedOffsets, lag }, name) {
  if (lag === null) return '–';
  const share = lag ? copiedOffsets / (copiedOffsets + lag) : 1;
  return html`<progress aria-label="Progress of ${name}" value=${share} />${` ${Math.floor(100 * share)} %`}`;
}

const PROGRESS_COLUMNS = [
  ['State', ({ state }) => html`<span class=${['stopped', 'paused'].includes(state) ? 'late' : ''}>${state}</span>`, 'whole', 'state'],
  ['Copied', whileCopying(copied), 'wide whole', false],
  ['Lag', whileCopying(({ lag }) => (lag === null ? html`<span class="late">unknown</span>` : number(lag))), 'number', 'progress.lag'],
  ['Rate', whileCopying(({ bytesPerSecond }) => rate(bytesPerSecond)), 'number wide', 'progress.bytesPerSecond'],
];

const LINK_COLUMNS = [
  ['Link', ({ name }) => html`<a href=${linkUrl(name)}>${name}</a>`, 'name'],
  ['Source', ({ from }) => from.join(', '), 'wide word'],
  ...PROGRESS_COLUMNS,
  ['Topics', ({ topicCount }) => number(topicCount), 'number wide'],
];

const TOPIC_COLUMNS = [
  ['Topic', ({ name }) => html`<a href=${topicUrl(name)}>${name}</a>`, 'name', 'name'],
  ...PROGRESS_COLUMNS,
  ['Partitions', ({ partitions }) => number(partitions), 'number wide', 'partitions'],
];

const Pause = ({ link, onClose }) => html`
  <${Dialog} title="Pause ${link}" verb="Pause link" onClose=${onClose} run=${() => command('pause-link', { name: link })} shell=${linkCommand('pause', link)}>
    <p>The topics stay readable, but receive no new records. Resume the link before retention on the source deletes records that are not copied.</p>
  <//>`;

const Resume = ({ link, onClose }) => html`
  <${Dialog} title="Resume ${link}" verb="Resume link" onClose=${onClose} run=${() => command('resume-link', { name: link })} shell=${linkCommand('resume', link)}>
    <p>Each partition continues at its log end offset.</p>
  <//>`;

const summary = ({ state, from, sourceClusterId, awaitsCutover, progress: { lag, remainingMs }, limitBytesPerSecond }) => [
  state,
  `from ${from.join(', ')} (cluster ${sourceClusterId})`,
  awaitsCutover && (lag === null ? 'lag unknown' : `lag ${plural(lag, 'offset')}`),
  remainingMs && `about ${duration(remainingMs)} left`,
  limitBytesPerSecond && `limited to ${rate(limitBytesPerSecond)}`,
].filter(Boolean).join(' · ');

const Cutover = ({ name, blockers }) => (blockers.length > 0
  ? html`<h2>What prevents a cutover</h2>${blockers.map(blocker => html`<p class="finding note">${blocker}</p>`)}`
  : html`<h2>Ready for a cutover</h2><p>This command shows the plan:</p><${Shell}>${linkCommand('cutover', name, { 'dry-run': true })}<//>`);

function Link({ name }) {
  const answer = useAnswer('link', parameters(), REFRESH);
  const paused = answer.data?.state === 'paused';
  return html`
    <${Title} text="Link ${name}">
      ${paused && html`<${Action} label="Resume…" needs="ALTER_CLUSTER" dialog=${Resume} link=${name} />`}
      ${!paused && answer.data?.awaitsCutover && html`<${Action} label="Pause…" needs="ALTER_CLUSTER" dialog=${Pause} link=${name} />`}
    <//>
    <${Answered} answer=${answer}>${link => html`
      <p class="quiet">${summary(link)}</p>
      ${link.awaitsCutover && html`<${Cutover} name=${name} blockers=${link.blockers} />`}
      ${!link.awaitsCutover && link.blockers.map(problem => html`<p class="finding note">${problem}</p>`)}
      <h2>Topics</h2>
      <${NameFilter} />
      <${PagedTable} label="Topics" of=${link.topics} columns=${TOPIC_COLUMNS} id=${row => row.name} empty=${html`<p>No topic matches.</p>`} />`}
    <//>`;
}

function AllLinks() {
  const { data: overview } = useAnswer('overview', {}, REFRESH);
  return html`
    <${Title} text="Cluster links" />
    <p class="quiet">A link copies topics from Apache Kafka or another mlog cluster, with the same offsets.</p>
    <${Findings} of=${overview?.findings.rows.filter(isOfLink) ?? []} />
    <${Answered} answer=${useAnswer('DescribeLinks', {}, REFRESH)}>${({ links }) => (links.length > 0
      ? html`<${Table} label="Links" columns=${LINK_COLUMNS} rows=${links} id=${row => row.name} />`
      : html`
        <p>This cluster has no links. This command reports what a migration needs:</p>
        <${Shell}>${linkCommand('create', 'old', { from: 'HOST:PORT', 'dry-run': true })}<//>`)}
    <//>`;
}

export function Links() {
  const { name } = parameters();
  return name ? html`<${Link} key=${name} name=${name} />` : html`<${AllLinks} />`;
}
