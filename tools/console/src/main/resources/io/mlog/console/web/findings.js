// Findings by cause, with their commands and with links to the runbook and to the page on which each can be fixed.
import { html, useState } from './ui.js';
import { SCHEMAS_PATH, brokerUrl, clientsUrl, deletedUrl, groupUrl, linkUrl, runbookUrl, topicUrl, transactionsUrl, url } from './address.js';
import { number, plural } from './format.js';
import { Shell } from './parts.js';
import { mlog, remedyLine } from './shell.js';

/** Further findings of the same cause are folded, so that the other causes stay in view. */
const UNFOLDED = 10;

const OF_STORE = ['WRONG_STORE', 'UPLOADS_BEHIND', 'REMOTE_READ_FAILED', 'LEADER_REBUILDING', 'FOLLOWER_NEEDS_STORE', 'BACKUP_OVERDUE'];

export const isOfLink = ({ cause }) => cause.startsWith('LINK');

function remedy({ cause, about, name }) {
  if (OF_STORE.includes(cause)) return [url('/brokers', { name, like: 'remote-' }), 'View store settings'];
  if (isOfLink({ cause })) return [linkUrl(), 'View links'];
  if (cause.startsWith('CLIENT_')) return [clientsUrl(), 'View clients'];
  if (cause === 'TIERING_INACTIVE') return [`${topicUrl(name)}/settings`, 'View configs'];
  if (cause === 'SCHEMAS_LOST') return [url(SCHEMAS_PATH), 'View schemas'];
  if (cause === 'SINGLE_REPLICA') return [url('/topics'), 'View topics'];
  if (['DATA_KEPT', 'DATA_SET_ASIDE'].includes(cause)) return [deletedUrl(), 'View deleted topics'];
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

/** The commands that fix the finding, or else the one that explains it. */
function commandOf({ commands = [], about, name }) {
  if (commands.length > 0) return commands.map(remedyLine).join(' && ');
  return ['topic', 'group'].includes(about) ? mlog(`why ${about}`, {}, name) : undefined;
}

function Finding({ of: finding }) {
  const command = commandOf(finding);
  const [address, label] = remedy(finding);
  return html`
    <li>
      <p><span>${finding.sentence}</span>${!isHere(address) && html`<a href=${address}>${label}</a>`}</p>
      ${command && html`<${Shell}>${command}<//>`}
    </li>`;
}

function Cause({ findings }) {
  const [unfolded, setUnfolded] = useState(false);
  const [first] = findings;
  return html`
    <div class="finding cause ${first.level}" role="group" aria-label=${first.cause}>
      <div class="apart">
        <span><strong>${first.cause}</strong> · ${plural(findings.length, first.level)}</span>
        <${RunbookLink} of=${first} />
      </div>
      <ul>${(unfolded ? findings : findings.slice(0, UNFOLDED)).map(finding => html`<${Finding} of=${finding} />`)}</ul>
      ${findings.length > UNFOLDED && html`
        <button type="button" aria-expanded=${unfolded} onClick=${() => setUnfolded(!unfolded)}>
          ${unfolded ? 'Show fewer' : `Show all ${number(findings.length)}`}
        </button>`}
    </div>`;
}

export const Findings = ({ of }) => Array.from(
  Map.groupBy(of, ({ level, cause }) => `${level} ${cause}`),
  ([key, findings]) => html`<${Cause} key=${key} findings=${findings} />`);
