// Groups by their lag in time, and one group with its places.
import { html } from './ui.js';
import { go, groupUrl, parameters, recordUrl, topicUrl, url } from './address.js';
import { command, useAnswer } from './api.js';
import { Action } from './dialog.js';
import { duration, number, plural, second } from './format.js';
import { Findings, RunbookLink } from './findings.js';
import { History } from './history.js';
import { Answered, Behind, NameFilter, Title, Track } from './parts.js';
import { PreviewedDialog } from './preview.js';
import { Seek } from './seek.js';
import { Deliveries, PENDING_COLUMN, SHARE_COLUMNS, shareVerdict } from './share-group.js';
import { mlog } from './shell.js';
import { PagedTable, Paging, Section } from './table.js';

const nameCell = group => html`
  <a class=${group.share ? 'in-text' : undefined} href=${groupUrl(group.name)}>${group.name || '(no name)'}</a>${group.share && html` <span class="quiet">share group</span>`}`;

/** The columns for these groups; `detailed` adds the state, and the columns of share groups if there is one. */
export function groupColumns(groups, { detailed = true } = {}) {
  const anyShare = groups.some(group => group.share);
  const atLeast = group => (group.partial || group.share?.complete === false ? '+' : '');
  return [
    ['Group', nameCell, 'name', 'name'],
    ...(detailed ? [['State', group => group.state.replace(/(?<=[a-z])[A-Z]/g, ' $&'), 'word', 'state']] : []),
    [anyShare ? 'Lag or backlog' : 'Lag', group => (group.known ? number(group.records) + atLeast(group) : '–'), 'number', 'records'],
    ['Time lag', group => html`<${Behind} ...${group} />`, 'number', 'waitingMs'],
    ['Members', group => group.members, 'number wide', 'members'],
    ...(anyShare && detailed ? SHARE_COLUMNS : []),
  ];
}

export const NoGroups = () => html`<p>No consumer groups yet. A group appears when a consumer joins it or commits an offset.</p>`;

export function Groups() {
  const columns = rows => [...groupColumns(rows.map(row => row.summary)), ...(rows.some(row => row.pending) ? [PENDING_COLUMN] : []), ['Cause of lag', ({ finding }) => finding && html`${finding.sentence} <${RunbookLink} of=${finding} />`, 'wide']];
  const none = parameters().like ? html`<p>No consumer group matches this filter.</p>` : html`<${NoGroups} />`;
  return html`
    <${Title} text="Consumer groups" />
    <${NameFilter} />
    <${Answered} answer=${useAnswer('groups', parameters())}>${({ groups: { all, rows, skip }, gaps }) => html`
      <${PagedTable} label="Consumer groups" columns=${columns(rows)} id=${group => group.name} empty=${none} gaps=${gaps}
        of=${{ all, skip, rows: rows.map(({ summary, ...more }) => ({ ...summary, ...more })) }} />`}
    <//>`;
}

const nameOf = ({ partition }) => `${partition.topic}-${partition.partition}`;

function standsAt({ lag }) {
  if (!lag) return '–';
  const { at, start, records, heldBack } = lag;
  const next = recordUrl(at.topic, { ...at, offset: Math.max(at.offset, start) });
  return records && !heldBack ? html`<a href=${next} title="View the next record to be consumed">${number(at.offset)}</a>` : number(at.offset);
}

const placeColumns = group => [
  ['Partition', place => html`<a href=${topicUrl(place.partition.topic)}>${nameOf(place)}</a>`, 'name', 'partition'],
  ['Member', place => place.member ?? html`<span class="quiet">none</span>`, '', 'member'],
  ['Committed offset', standsAt, 'number', 'offset'],
  ['Position in log', ({ lag }) => lag && html`<${Track} ...${lag} readers=${[{ group, offset: lag.at.offset }]} />`, 'wide'],
  ['Lag', ({ lag }) => lag && number(lag.records), 'number wide', 'records'],
  ['Time lag', ({ lag, waitingMs }) => html`<${Behind} known=${!!lag} records=${lag?.records} waitingMs=${waitingMs} />`, 'number', 'waitingMs'],
  ['Last commit', place => (place.committedAtMs > 0 ? second(place.committedAtMs) : '–'), 'number wide', 'committedAtMs'],
];

const UNCOMMITTED_COLUMNS = [['Partition', nameOf, 'name'], ['Records', ({ records }) => number(records), 'number', 'records']];

const MEMBER_COLUMNS = [
  ['Client ID', member => member.client],
  ['Host', member => member.host],
  ['Member ID', member => member.id, 'wide'],
  ['Partitions', member => member.partitions, 'number'],
];

const EVENT_COLUMNS = [['Time', event => second(event.atMs), 'name'], ['Event', event => event.what]];

function verdict({ known, partial, records, waitingMs }) {
  if (!known) return 'Lag unknown';
  const age = waitingMs ? ` (${duration(waitingMs)})` : '';
  if (partial) return `Lag: at least ${plural(records, 'record')}${age}`;
  return records ? `Lag: ${plural(records, 'record')}${age}` : 'No lag';
}

function DeleteGroup({ summary: { name: group, members, share }, onClose }) {
  const run = async identity => {
    await command('delete-group', { group, identity });
    go(url('/groups'));
  };
  return html`
    <${PreviewedDialog} title="Delete ${group}" verb="Delete" danger run=${run} onClose=${onClose}
      change=${{ change: 'group', group }} shell=${mlog('group delete', { group })}>
      <p>This permanently deletes the group and its ${share ? 'start offsets and delivery counts' : 'committed offsets'}. No records are deleted.</p>
      ${members > 0 && html`<p class="finding warning">The group has ${plural(members, 'member')}. Stop them first.</p>`}
    <//>`;
}

export function Group({ group }) {
  const { skip, sort } = parameters();
  const answer = useAnswer('group', { group, skip, sort });
  return html`
    <${Title} text=${group}>
      ${answer.data && html`<${Action} label="Reset offsets…" needs=${['RESET_OFFSETS', group, ...answer.data.topics]} dialog=${Seek} group=${group} topics=${answer.data.topics} />`}
      ${answer.data && html`<${Action} label="Delete group…" needs=${['DELETE_GROUP', group]} dialog=${DeleteGroup} summary=${answer.data.summary} />`}
    <//>
    <${Answered} answer=${answer}>${({ summary, state, findings, places, members, events, share, pending, uncommitted }) => html`
      <p class="quiet">${share ? shareVerdict(summary) : verdict(summary)} · ${plural(summary.members, 'member')} · ${state}</p>
      <${Findings} of=${findings} />
      <${History} groups=${[group]} />
      ${share && html`<${Deliveries} group=${group} totals=${summary.share} pending=${pending} ...${share} />`}
      <${Section} label="Committed offsets" paged columns=${placeColumns(group)} rows=${places.rows} id=${nameOf} />
      ${!share && html`<${Paging} of=${places} />`}
      <${Section} label="Partitions without a commit" columns=${UNCOMMITTED_COLUMNS} rows=${uncommitted} id=${nameOf} />
      <${Section} label="Members" columns=${MEMBER_COLUMNS} rows=${members} />
      <${Section} label="Recent events" columns=${EVENT_COLUMNS} rows=${events} />`}
    <//>`;
}
