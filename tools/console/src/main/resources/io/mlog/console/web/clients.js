// Who is connected, and the producers of a topic.
import { html } from './ui.js';
import { clientsUrl, go, here, parameters, topicUrl } from './address.js';
import { useAnswer } from './api.js';
import { bytes, duration } from './format.js';
import { Answered, Field, Gaps, Title } from './parts.js';
import { PagedTable, Table } from './table.js';

const MAX_TOPICS = 5;

const quiet = text => html`<span class="quiet">${text}</span>`;
const rate = count => (count ? `${bytes(count)}/s` : quiet('–'));
const id = ({ principal, host, clientId, library }) => JSON.stringify([principal, host, clientId, library]);
const roles = ({ produces, consumes }) => [produces && 'produces', consumes && 'consumes'].filter(Boolean).join(', ');

const topics = ({ topics: all, moreTopics }) => html`
  ${all.slice(0, MAX_TOPICS).map(use => html`<div><a class="in-text" href=${topicUrl(use.topic)}>${use.topic}</a> ${quiet(roles(use))}</div>`)}
  ${(all.length > MAX_TOPICS || moreTopics) && quiet('and more')}`;

function state({ connections, throttled, lastSeenMs }, nowMs) {
  if (!connections) return quiet(`left, seen ${duration(Math.max(0, nowMs - lastSeenMs))} ago`);
  return throttled ? html`<span class="late">throttled</span>` : 'connected';
}

const lastError = ({ lastError: last }, nowMs) => last && html`
  <span class="late">${last.error}</span> ${quiet(`in ${last.request}${last.topic && ` for ${last.topic}`}, ${duration(Math.max(0, nowMs - last.atMs))} ago`)}`;

const columns = (nowMs, traffic) => [
  ['Client ID', client => client.clientId || quiet('none'), 'name', 'clientId'],
  ['Principal', client => client.principal, 'principal', 'principal'],
  ['Address', client => client.host, 'wide whole', 'host'],
  ['Library', client => client.library || quiet('unknown'), 'wide', 'library'],
  ['State', client => state(client, nowMs), '', false],
  ...traffic,
  ['Last error', client => lastError(client, nowMs), 'wide', false],
];

const TRAFFIC = [
  ['In', client => rate(client.bytesInPerSecond), 'number wide', 'bytesInPerSecond'],
  ['Out', client => rate(client.bytesOutPerSecond), 'number wide', 'bytesOutPerSecond'],
  ['Topics', topics, 'wide', false],
];

const Filter = ({ label, name }) => html`
  <${Field} label=${label} type="search" value=${parameters()[name] ?? ''}
    onInput=${event => go(here({ [name]: event.target.value, skip: '' }), { replace: true })} />`;

export function Clients() {
  const { topic, user } = parameters();
  const none = html`<p>${topic || user ? 'No client matches these filters.' : 'No client has been connected during the last hour.'}</p>`;
  return html`
    <${Title} text="Clients" />
    <div class="fields" role="search"><${Filter} label="Topic" name="topic" /><${Filter} label="User" name="user" /></div>
    <${Answered} answer=${useAnswer('clients', parameters())}>${({ clients, gaps, nowMs }) => html`
      <${PagedTable} label="Clients" of=${clients} gaps=${gaps} columns=${columns(nowMs, TRAFFIC)} id=${id} empty=${none} />`}
    <//>`;
}

export function Producers({ topic }) {
  const bytesIn = client => client.topics.find(use => use.topic === topic).bytesInPerSecond;
  return html`
    <${Answered} answer=${useAnswer('clients', { topic, producers: 1 })}>${({ clients, gaps, nowMs }) => html`
      <${Gaps} of=${gaps} />
      ${clients.all
        ? html`<${Table} label="Producers" rows=${clients.rows} id=${id} columns=${columns(nowMs, [['In', client => rate(bytesIn(client)), 'number', bytesIn]])} />`
        : gaps.length === 0 && html`<p>No client has produced to this topic during the last hour.</p>`}
      <p><a href=${clientsUrl(topic)}>View all clients of this topic</a></p>`}
    <//>`;
}
