// The brokers, whether each may be stopped, the balancer's plan, and the settings of one broker.
import { html } from './ui.js';
import { brokerUrl, parameters } from './address.js';
import { useAnswer } from './api.js';
import { Balance } from './balance.js';
import { number } from './format.js';
import { Answered, NameFilter, Table, Title } from './parts.js';

function mayStop({ againstStop }) {
  if (!againstStop) return html`<span class="quiet">Not responding</span>`;
  if (!againstStop.length) return 'Yes';
  return html`<details><summary>No</summary>${againstStop.map(reason => html`<p>If this broker stopped, ${reason}</p>`)}</details>`;
}

const COLUMNS = [
  ['Broker', ({ node }) => html`<a href=${brokerUrl(node.id)}>${node.id}</a>`, 'whole'],
  ['State', ({ node }) => html`<span class=${node.state === 'up' ? '' : 'late'}>${node.state}</span>`, 'whole'],
  ['Address', ({ node }) => node.addr, 'wide whole'],
  ['Version', ({ node }) => node.version, 'wide whole'],
  ['Partitions led', ({ node }) => number(node.leads), 'number wide'],
  ['Replicas', ({ node }) => number(node.replicas), 'number wide'],
  ['Out-of-sync replicas', ({ node }) => number(node.outOfSync), 'number wide'],
  ['Safe to stop', mayStop],
];

export const Brokers = () => html`
  <${Title} text="Brokers" />
  <${Answered} answer=${useAnswer('brokers')}>${brokers => html`
    <${Table} label="Brokers" columns=${COLUMNS} rows=${brokers} id=${({ node }) => node.id} />
    <p class="quiet">“Safe to stop” assumes that you stop only one broker at a time.</p>`}
  <//>
  <${Balance} />`;

const SETTING_COLUMNS = [
  ['Setting', row => (row.source === 'default' ? row.name : html`<strong>${row.name}</strong>`), 'name'],
  ['Value', row => html`<code>${row.value}</code>`, 'name'],
  ['Source', row => row.source, 'wide whole'],
  ['Description', row => row.meaning, 'wide'],
];

export const Broker = ({ node }) => html`
  <${Title} text="Settings of ${node}" />
  <${NameFilter} />
  <${Answered} answer=${useAnswer('settings', { node }, { everyMs: 10_000 })}>${settings => html`
    <${Table} label="Settings" columns=${SETTING_COLUMNS}
      rows=${settings.filter(row => row.name.includes(parameters().like ?? ''))} />`}
  <//>`;
