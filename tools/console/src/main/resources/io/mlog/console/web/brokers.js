// The brokers, whether each may be stopped, the balancer's plan, and one broker with its charts and settings.
import { html, useRef, useState } from './ui.js';
import { brokerUrl } from './address.js';
import { useAnswer } from './api.js';
import { Balance } from './balance.js';
import { BrokerSettings } from './configs.js';
import { Decommission, KeepBroker, stays } from './decommission.js';
import { Action } from './dialog.js';
import { duration, number, plural } from './format.js';
import { History } from './history.js';
import { Answered, Title } from './parts.js';
import { Reassignments } from './reassignments.js';
import { Table } from './table.js';

function mayStop({ againstStop }) {
  if (!againstStop) return html`<span class="quiet">Not responding</span>`;
  if (!againstStop.length) return 'Yes';
  return html`<details><summary>No</summary>${againstStop.map(reason => html`<p>If this broker stopped, ${reason}</p>`)}</details>`;
}

function role({ node, controller }) {
  if (controller) return html`<strong>controller</strong>`;
  return node.roles.includes('voter') ? 'voter' : 'observer';
}

const isLeaving = (plan, node) => plan?.brokers.some(each => each.node === node && each.state === 'leaving');
const stateOf = ({ node: { state }, leaving }) => (leaving ? `${state}, leaving` : state).replace('up, ', '');

const COLUMNS = [
  ['Broker', ({ node }) => html`<a href=${brokerUrl(node.id)}>${node.id}</a>`, 'whole'],
  ['ID', ({ node }) => node.brokerId, 'number'],
  ['Role', role, 'whole'],
  ['State', row => html`<span class=${stateOf(row) === 'up' ? '' : 'late'}>${stateOf(row)}</span>`, 'whole'],
  ['Address', ({ node }) => node.addr, 'wide whole'],
  ['Version', ({ node }) => node.version, 'wide whole'],
  ['Partitions led', ({ node }) => number(node.leads), 'number wide'],
  ['Replicas', ({ node }) => number(node.replicas), 'number wide'],
  ['Out-of-sync replicas', ({ node }) => number(node.outOfSync), 'number wide'],
  ['Safe to stop', mayStop],
];

function BackupAge() {
  const { data } = useAnswer('DescribeBackup', {}, { everyMs: 10_000 });
  if (typeof data?.ageMs !== 'number') return null;
  const unknown = data.unknown ? `; unknown for ${plural(data.unknown, 'partition')}` : '';
  return html`<p>Backup age: ${data.ageMs ? duration(data.ageMs) : 'no records are waiting'}${unknown}</p>`;
}

function BrokerTable({ brokers }) {
  const { data: plan } = useAnswer('balance', {}, { everyMs: 5000 });
  const rows = brokers.map(each => ({ ...each, leaving: isLeaving(plan, each.node.id) }));
  return html`<${Table} label="Brokers" columns=${COLUMNS} rows=${rows} id=${({ node }) => node.id} />`;
}

export const Brokers = () => html`
  <${Title} text="Brokers" />
  <${Answered} answer=${useAnswer('brokers')}>${brokers => html`
    <${BrokerTable} brokers=${brokers} />
    ${!brokers.some(each => each.controller) && html`<p class="finding problem">The cluster has no controller.</p>`}
    <p class="quiet">
      The brokers lead ${plural(brokers.reduce((sum, { node }) => sum + node.leads, 0), 'partition')}, including internal topics.${' '}
      “Safe to stop” assumes that you stop only one broker at a time.
    </p>`}
  <//>
  <${BackupAge} />
  <${Reassignments} />
  <${Balance} />`;

const facts = ({ node, controller }, leaving) => [
  `ID ${node.brokerId}`, controller && 'controller', stateOf({ node, leaving }), node.addr, `version ${node.version}`,
  `leads ${plural(node.leads, 'partition')}`, `${plural(node.replicas, 'replica')}, including internal topics`,
].filter(Boolean).join(' · ');

export function Broker({ node }) {
  const brokers = useAnswer('brokers', { plain: 'true' }, { everyMs: 5000 });
  const { data: plan, problem } = useAnswer('balance', {}, { everyMs: 5000 });
  // A user who may not describe the cluster may not alter it either.
  const denied = problem?.status === 403;
  const present = brokers.data?.find(each => each.node.id === node);
  // The dialog outlives the broker that it removes.
  const known = useRef();
  known.current = present?.node ?? known.current;
  const leaving = isLeaving(plan, node);
  const [kept, setKept] = useState(false);
  return html`
    <${Title} text=${node}>
      ${leaving && html`<${Action} label="Keep broker…" needs="ALTER_CLUSTER" dialog=${KeepBroker} node=${node} onKept=${() => setKept(true)} />`}
      ${known.current && !denied && html`
        <${Action} key="leave" label=${leaving ? 'Finish decommissioning…' : 'Decommission…'} needs="ALTER_CLUSTER"
          dialog=${Decommission} broker=${known.current} leaving=${leaving} />`}
    <//>
    <${Answered} answer=${brokers}>${() => html`<p class="quiet">${present ? facts(present, leaving) : 'This broker is not a member of the cluster.'}</p>`}<//>
    ${leaving && html`<p class="finding warning">This broker is being decommissioned.</p>`}
    ${kept && present && !leaving && html`<p class="finding note" role="status">${stays(node)}</p>`}
    ${present && html`<${History} node=${node} />`}
    ${(present || brokers.problem) && html`<${BrokerSettings} node=${node} />`}`;
}
