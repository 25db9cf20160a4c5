// Open transactions, and aborting one.
import { html, useState } from './ui.js';
import { parameters, topicUrl, transactionsUrl } from './address.js';
import { command, useAnswer } from './api.js';
import { Action, Dialog } from './dialog.js';
import { duration, number, plural } from './format.js';
import { Answered, Title } from './parts.js';
import { mlog } from './shell.js';
import { PagedTable } from './table.js';

const nameOf = ({ topic, partition }) => `${topic}-${partition}`;
const titleOf = ({ id, partitions, firstOffset }) => id ?? `${nameOf(partitions.rows[0])} at offset ${firstOffset}`;

function Abort({ transaction, onClose }) {
  const { id, partitions, firstOffset, startMs, ageMs } = transaction;
  const target = id === null ? { ...partitions.rows[0], offset: firstOffset } : { id };
  return html`
    <${Dialog} title="Abort ${titleOf(transaction)}" verb="Abort transaction" danger onClose=${onClose}
      run=${() => command('abort-transaction', { ...target, start: startMs })} shell=${mlog('transaction abort', target)}>
      <p>
        This transaction has been open for ${duration(ageMs)} in ${plural(partitions.all, 'partition')}. After the abort,
        read_committed consumers continue and never receive its records. Its producer cannot commit it. This cannot be undone.
      </p>
    <//>`;
}

const partitions = ({ partitions: { all, rows } }) => html`
  ${rows.map((each, at) => html`${at > 0 && ', '}<a href="${topicUrl(each.topic)}/partitions">${nameOf(each)}</a>`)}
  ${all > rows.length && ` and ${number(all - rows.length)} more`}`;

const columns = abort => [
  ['Transactional ID', row => row.id ?? html`<span class="quiet">unknown</span>`, 'name', 'id'],
  ['State', row => html`<span class=${row.state === 'Hanging' ? 'late' : ''}>${row.state}</span>`, 'wide whole', 'state'],
  ['Partitions', partitions, '', 'partitions'],
  ['Age', row => html`<span class=${row.ageMs > 60_000 ? 'late' : ''}>${duration(row.ageMs)}</span>`, 'number', 'ageMs'],
  ['Times out in', row => (row.timeoutInMs === null ? '–' : duration(row.timeoutInMs)), 'number wide', 'timeoutInMs'],
  ['Producer ID', row => row.producerId, 'number wide', 'producerId'],
  ['Actions', row => ['Ongoing', 'Hanging'].includes(row.state) && html`
    <${Action} label="Abort…" name="Abort ${titleOf(row)}" needs=${row.id === null ? 'ALTER_CLUSTER' : ['ABORT_TRANSACTION', row.id]} onOpen=${() => abort(row)} />`, 'actions'],
];

export function Transactions() {
  const { topic } = parameters();
  // The dialog keeps the transaction that it was opened for, while the list moves on.
  const [aborting, setAborting] = useState();
  return html`
    <${Title} text="Open transactions" />
    ${aborting && html`<${Abort} transaction=${aborting} onClose=${() => setAborting()} />`}
    <p class="quiet">An open transaction blocks the read_committed consumers of its partitions.</p>
    ${topic && html`<p>Showing the transactions in <a href=${topicUrl(topic)}>${topic}</a>. <a href=${transactionsUrl()}>View all transactions</a></p>`}
    <${Answered} answer=${useAnswer('transactions', parameters())}>${({ transactions, gaps }) => html`
      <${PagedTable} label="Transactions" of=${transactions} columns=${columns(setAborting)} id=${row => `${titleOf(row)} ${row.producerId}`}
        gaps=${gaps.length ? [`The list may be incomplete: ${gaps.join('; ')}.`] : []} empty=${html`<p>No open transactions.</p>`} />`}
    <//>`;
}
