// Findings, each with links to its runbook entry and to the page on which it can be fixed.
import { html } from './ui.js';
import { SCHEMAS_PATH, brokerUrl, groupUrl, linkUrl, runbookUrl, topicUrl, transactionsUrl, url } from './address.js';

const OF_STORE = ['WRONG_STORE', 'UPLOADS_BEHIND', 'REMOTE_READ_FAILED', 'LEADER_REBUILDING', 'FOLLOWER_NEEDS_STORE', 'BACKUP_OVERDUE'];

export const isOfLink = ({ cause }) => cause.startsWith('LINK');

function remedy({ cause, about, name }) {
  if (OF_STORE.includes(cause)) return [url('/brokers', { name, like: 'remote-' }), 'View store settings'];
  if (isOfLink({ cause })) return [linkUrl(), 'View links'];
  if (cause === 'TIERING_INACTIVE') return [`${topicUrl(name)}/settings`, 'View configs'];
  if (cause === 'SCHEMAS_LOST') return [url(SCHEMAS_PATH), 'View schemas'];
  if (cause === 'SINGLE_REPLICA') return [url('/topics'), 'View topics'];
  if (cause === 'OPEN_TRANSACTION') return [transactionsUrl(name), 'View transactions'];
  if (cause === 'AT_TRANSACTION') return [transactionsUrl(), 'View transactions'];
  if (['DISK_FULL', 'BALANCE_DISK_FULL', 'BALANCE_NO_ROOM'].includes(cause)) return [url('/topics', { sort: '-bytes' }), 'View largest topics'];
  if (about === 'topic') return [`${topicUrl(name)}/partitions`, 'View partitions'];
  if (about === 'group' && cause !== 'LEADER_SILENT') return [groupUrl(name), 'View group'];
  return about === 'broker' ? [brokerUrl(name), 'View broker'] : [url('/brokers'), 'View brokers'];
}

function isHere(address) {
  const target = new URL(address, location.href);
  return target.pathname === location.pathname && target.searchParams.get('name') === new URLSearchParams(location.search).get('name');
}

export const RunbookLink = ({ of, target }) => html`<a class="remedy" href=${runbookUrl(of.cause)} target=${target}>What to do</a>`;

export const Findings = ({ of }) => of.map(finding => {
  const [address, label] = remedy(finding);
  return html`
    <p class="finding ${finding.level}">
      <span>${finding.sentence}</span>
      ${!isHere(address) && html`<a href=${address}>${label}</a>`}
      <${RunbookLink} of=${finding} />
    </p>`;
});
