// The balancer's plan, and the share of each broker.
import { html } from './ui.js';
import { topicUrl } from './address.js';
import { useAnswer } from './api.js';
import { bytes, number, plural } from './format.js';
import { Answered, Findings, Table } from './parts.js';

const MOVES_SHOWN = 50;

const change = (now, planned) => (now === planned ? number(now) : `${number(now)} → ${number(planned)}`);

function disk({ node, diskBytes, usedBytes }) {
  if (!diskBytes) return html`<span class="quiet">unknown</span>`;
  return html`
    <meter aria-label="Disk use of ${node}" value=${usedBytes / diskBytes} />
    ${` ${Math.round((100 * usedBytes) / diskBytes)} % of ${bytes(diskBytes)}`}`;
}

function summary({ state, mode, running, planned, bytes: left }) {
  const work = `${plural(running + planned, 'move')}, ${bytes(left)} to copy`;
  return {
    balanced: `The cluster is balanced (balance=${mode}).`,
    moving: running + planned ? `Balancing: ${work}, ${number(running)} in progress.` : 'Balancing: finishing.',
    waiting: planned ? `Waiting to start: ${work}.` : 'The balancer is waiting.',
    advised: `Planned: ${work}. With balance=advise, nothing moves until you run mlog cluster balance --apply.`,
    blocked: 'The balancer cannot reach every goal.',
    off: 'The balancer is off.',
  }[state];
}

const shareColumns = plan => [
  ['Broker', row => (row.state === 'up' ? row.node : `${row.node} (${row.state})`), 'whole'],
  ['Rack', row => row.rack ?? '–', 'wide whole'],
  ['Replicas', row => change(row.replicas, row.plannedReplicas), 'number wide'],
  ['Partitions led', row => change(row.leaders, plan.moves.length ? row.plannedLeaders : row.leaders), 'number wide'],
  ['Disk used', disk],
];

const MOVE_COLUMNS = [
  ['Partition', move => html`<a href=${topicUrl(move.topic)}>${move.topic}-${move.partition}</a>`, 'name'],
  ['From', move => move.from.join(', '), 'wide'],
  ['To', move => move.to.join(', '), 'wide'],
  ['To copy', move => bytes(move.bytes), 'number'],
  ['State', move => (move.running ? 'running' : 'planned'), 'wide whole'],
  ['Reason', move => move.reason],
];

export function Balance() {
  const answer = useAnswer('balance', {}, { everyMs: 5000 });
  if (answer.problem?.status === 403) return null;
  return html`
    <h2>Balance</h2>
    <${Answered} answer=${answer}>${plan => html`
      <p>${summary(plan)}</p>
      <${Findings} of=${plan.blockers} own="cluster" />
      <${Table} label="Balance" columns=${shareColumns(plan)} rows=${plan.brokers} id=${row => row.node} />
      ${plan.moves.length > 0 && html`
        <h2>${plan.moves.length > MOVES_SHOWN ? `First ${MOVES_SHOWN} moves` : 'Moves'}</h2>
        <${Table} label="Moves" columns=${MOVE_COLUMNS} rows=${plan.moves.slice(0, MOVES_SHOWN)}
          id=${move => `${move.topic}-${move.partition}-${move.running}`} />`}`}
    <//>`;
}
