// The quotas of users and client IDs.
import { html } from './ui.js';
import { parameters } from './address.js';
import { command, useAnswer } from './api.js';
import { Action, Dialog, useForm } from './dialog.js';
import { bytes } from './format.js';
import { Answered, Field } from './parts.js';
import { mlog } from './shell.js';
import { PagedTable } from './table.js';

const DEFAULT = '<default>';

/** The name, column heading, field label and format of each limit. */
const LIMITS = [
  ['producer_byte_rate', 'Produce', 'Produced bytes per second', value => `${bytes(value)}/s`],
  ['consumer_byte_rate', 'Consume', 'Consumed bytes per second', value => `${bytes(value)}/s`],
  ['request_percentage', 'Request time', 'Request time (% of a thread)', value => `${value} %`],
];

const flagsOf = ({ user, clientId }) => ({
  ...(user === DEFAULT ? { 'default-user': true } : { user }),
  ...(clientId === DEFAULT ? { 'default-client-id': true } : { 'client-id': clientId }),
});

const titleOf = ({ user, clientId }) => [user && `user ${user}`, clientId && `client ID ${clientId}`].filter(Boolean).join(', ');

function SetQuota({ quota, onClose }) {
  const [form, field] = useForm({ user: quota?.user, clientId: quota?.clientId, ...quota?.limits });
  const remove = Object.keys(quota?.limits ?? {}).filter(name => form[name] === '');
  const set = LIMITS.filter(([name]) => form[name]).map(([name]) => [name.replaceAll('_', '-'), form[name]]);
  const shell = [
    (set.length || !remove.length) && mlog('quota set', { ...flagsOf(form), ...Object.fromEntries(set) }),
    remove.length && mlog('quota remove', { ...flagsOf(form), quota: remove }),
  ].filter(Boolean).join('\n');
  return html`
    <${Dialog} title=${quota ? `Change the quota of ${titleOf(quota)}` : 'Add a quota'} verb=${quota ? 'Change' : 'Add'} shell=${shell}
      disabled=${!titleOf(form) || !(set.length || remove.length)} run=${() => command('change-quota', { ...form, remove: remove.join(',') })} onClose=${onClose}>
      ${!quota && html`
        <div class="fields"><${Field} label="User" ...${field('user')} /><${Field} label="Client ID" ...${field('clientId')} /></div>
        <p class="quiet">Name a user, a client ID or both. ${DEFAULT} stands for each one that has no quota of its own.</p>`}
      <div class="fields">${LIMITS.map(([name, , label]) => html`
        <${Field} label=${label} placeholder="unlimited" ...${field(name)} />`)}
      </div>
      <p class="quiet">A byte rate can have a unit, such as 5MB or 512KiB.</p>
    <//>`;
}

const RemoveQuota = ({ quota: { limits, ...entity }, onClose }) => html`
  <${Dialog} title="Remove the quota of ${titleOf(entity)}" verb="Remove" danger onClose=${onClose}
    run=${() => command('change-quota', { ...entity, remove: Object.keys(limits).join(',') })} shell=${mlog('quota remove', flagsOf(entity))}>
    <p>A default quota then applies, if there is one.</p>
  <//>`;

const ANY = html`<span class="quiet">any</span>`;

const COLUMNS = [
  ['User', quota => quota.user ?? ANY, '', 'user'],
  ['Client ID', quota => quota.clientId ?? ANY, '', 'clientId'],
  ...LIMITS.map(([name, heading, , format], at) =>
    [heading, ({ limits }) => (name in limits ? format(limits[name]) : '–'), at === 2 ? 'number wide' : 'number', name]),
  ['Actions', quota => html`
    <${Action} label="Change…" name="Change the quota of ${titleOf(quota)}" needs="CONFIGURE_CLUSTER" dialog=${SetQuota} quota=${quota} />
    <${Action} label="Remove…" name="Remove the quota of ${titleOf(quota)}" needs="CONFIGURE_CLUSTER" dialog=${RemoveQuota} quota=${quota} />`, 'actions'],
];

export const Quotas = () => html`
  <${Answered} answer=${useAnswer('quotas', parameters())}>${quotas => html`
    <div class="tools"><p class="quiet">Each broker enforces a quota separately.</p><${Action} label="Add quota…" needs="CONFIGURE_CLUSTER" dialog=${SetQuota} /></div>
    <${PagedTable} label="Quotas" of=${quotas} columns=${COLUMNS} id=${titleOf} empty=${html`<p>No quotas yet.</p>`} />`}
  <//>`;
