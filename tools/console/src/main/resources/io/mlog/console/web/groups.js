// Groups by their lag in time, and one group with its places.
import { html } from './ui.js';
import { groupUrl, parameters, recordUrl, topicUrl } from './address.js';
import { useAnswer } from './api.js';
import { Action } from './dialog.js';
import { duration, number, plural, second } from './format.js';
import { Answered, Behind, Findings, NameFilter, Paging, Section, Table, Title, Track } from './parts.js';
import { Seek } from './seek.js';
import { Deliveries, SHARE_COLUMNS, shareVerdict } from './share-group.js';

const nameCell = group => html`
  <a href=${groupUrl(group.name)}>${group.name || '(no name)'}</a>${group.share && html` <span class="quiet">share group</span>`}`;

/** The columns for these groups; `detailed` adds those of share groups, if there is one. */
export function groupColumns(groups, { detailed = true } = {}) {
  const anyShare = groups.some(group => group.share);
  const atLeast = group => (group.share?.complete === false ? '+' : '');
  return [
    ['Group', nameCell, 'name'],
    [anyShare ? 'Lag or backlog' : 'Lag', group => (group.known ? number(group.records) + atLeast(group) : '–'), 'number'],
    ['Time lag', group => html`<${Behind} ...${group} />`, 'number'],
    ['Members', group => group.members, 'number wide'],
    ...(anyShare && detailed ? SHARE_COLUMNS : []),
  ];
}

export const NoGroups = () => html`<p>No consumer groups yet. A group appears when a consumer joins it or commits an offset.</p>`;

export function Groups() {
  const columns = rows => [...groupColumns(rows.map(row => row.summary)), ['Cause of lag', group => group.finding?.sentence, 'wide']];
  const none = parameters().like ? html`<p>No consumer group matches this filter.</p>` : html`<${NoGroups} />`;
  return html`
    <${Title} text="Consumer groups" />
    <${NameFilter} />
    <${Answered} answer=${useAnswer('groups', parameters())}>${groups => (groups.all === 0 ? none : html`
      <${Table} label="Consumer groups" columns=${columns(groups.rows)} id=${group => group.name}
        rows=${groups.rows.map(({ summary, finding }) => ({ ...summary, finding }))} />
      <${Paging} of=${groups} />`)}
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
  ['Partition', place => html`<a href=${topicUrl(place.partition.topic)}>${nameOf(place)}</a>`],
  ['Member', place => place.member ?? html`<span class="quiet">none</span>`],
  ['Committed offset', standsAt, 'number'],
  ['Position in log', ({ lag }) => lag && html`<${Track} ...${lag} readers=${[{ group, offset: lag.at.offset }]} />`, 'wide'],
  ['Lag', ({ lag }) => lag && number(lag.records), 'number wide'],
  ['Time lag', ({ lag, waitingMs }) => html`<${Behind} known=${!!lag} records=${lag?.records} waitingMs=${waitingMs} />`, 'number'],
  ['Last commit', place => (place.committedAtMs > 0 ? second(place.committedAtMs) : '–'), 'number wide'],
];

const MEMBER_COLUMNS = [
  ['Client ID', member => member.client],
  ['Host', member => member.host],
  ['Member ID', member => member.id, 'wide'],
  ['Partitions', member => member.partitions, 'number'],
];

const EVENT_COLUMNS = [['Time', event => second(event.atMs), 'name'], ['Event', event => event.what]];

function verdict({ known, records, waitingMs }) {
  if (!known) return 'Lag unknown';
  const age = waitingMs ? ` (${duration(waitingMs)})` : '';
  return records ? `Lag: ${plural(records, 'record')}${age}` : 'No lag';
}

export function Group({ group }) {
  const answer = useAnswer('group', { group, skip: parameters().skip });
  return html`
    <${Title} text=${group}>
      ${answer.data && !answer.data.share && html`<${Action} label="Reset offsets…" dialog=${Seek} group=${group} topics=${answer.data.topics} />`}
    <//>
    <${Answered} answer=${answer}>${({ summary, state, findings, places, members, events, share }) => html`
      <p class="quiet">${share ? shareVerdict(summary) : verdict(summary)} · ${plural(summary.members, 'member')} · ${state}</p>
      <${Findings} of=${findings} own="group" />
      ${share && html`<${Deliveries} group=${group} totals=${summary.share} ...${share} />`}
      <${Section} label="Committed offsets" columns=${placeColumns(group)} rows=${places.rows} id=${nameOf} />
      ${!share && html`<${Paging} of=${places} />`}
      <${Section} label="Members" columns=${MEMBER_COLUMNS} rows=${members} />
      <${Section} label="Recent events" columns=${EVENT_COLUMNS} rows=${events} />`}
    <//>`;
}
