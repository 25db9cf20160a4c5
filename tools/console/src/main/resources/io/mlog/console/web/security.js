// The security pages: their tabs, the users and the certificates.
import { html } from './ui.js';
import { parameters, securityUrl } from './address.js';
import { command, send, useAnswer } from './api.js';
import { Acls } from './acls.js';
import { CheckAccess, Denials } from './decisions.js';
import { Action, Dialog, useForm } from './dialog.js';
import { plural, second } from './format.js';
import { Answered, Field, NameFilter, Reported, Tabs, Title } from './parts.js';
import { Quotas } from './quotas.js';
import { Roles } from './roles.js';
import { mlog } from './shell.js';
import { PagedTable, Table } from './table.js';

const DAY_MS = 86_400_000;
const WARN_DAYS = 14;

function RolesOfName({ user }) {
  const roles = useAnswer('roles', { member: `User:${user}` }).data?.rows.map(row => row.role) ?? [];
  return roles.length > 0 && html`<p class="finding warning">This name already has roles, which the user gets: ${roles.join(', ')}.</p>`;
}

function SetUser({ existing, onClose }) {
  const [{ user, password, repeated }, field] = useForm({ user: existing ?? '', password: '', repeated: '' });
  const secret = { type: 'password', autocomplete: 'new-password', required: true };

  async function run() {
    if (password !== repeated) throw new Error('The two passwords differ.');
    await command('set-user', { user }, password);
  }

  return html`
    <${Dialog} title=${existing ? `Change the password of ${existing}` : 'Create a user'} verb=${existing ? 'Change' : 'Create'}
      run=${run} onClose=${onClose} shell=${mlog('user set', { user })}>
      ${!existing && html`<${Field} label="Name" required ...${field('user')} />`}
      <${Field} label="Password" ...${secret} ...${field('password')} />
      <${Field} label="Repeat the password" ...${secret} ...${field('repeated')} />
      ${!existing && user && html`<${RolesOfName} key=${user} user=${user} />`}
      ${!existing && html`<p class="quiet">If the user exists, this replaces the password.</p>`}
    <//>`;
}

const DeleteUser = ({ user, onClose }) => html`
  <${Dialog} title="Delete ${user}" verb="Delete" danger onClose=${onClose}
    run=${() => send('AlterUser', { user, credentials: [] })} shell=${mlog('user delete', { user })}>
    <p>The user can no longer authenticate with a password, and leaves its roles. The user's ACLs and quotas are kept.</p>
  <//>`;

const USER_COLUMNS = [
  ['User', ({ name }) => html`<a href=${securityUrl('acls', { like: `User:${name}` })} title="View the ACLs of this user">${name}</a>`, 'name', 'name'],
  ['Mechanisms', ({ mechanisms }) => mechanisms.join(', '), 'wide'],
  ['Actions', ({ name }) => html`
    <${Action} label="Password…" name="Change the password of ${name}" needs=${['CHANGE_ACCESS', name]} dialog=${SetUser} existing=${name} />
    <${Action} label="Delete…" name="Delete ${name}" needs=${['CHANGE_ACCESS', name]} dialog=${DeleteUser} user=${name} />`, 'actions'],
];

const Users = () => html`
  <${Answered} answer=${useAnswer('users', parameters())}>${users => html`
    <div class="tools"><${NameFilter} /><${Action} label="Create user…" needs="CHANGE_ACCESS" dialog=${SetUser} /></div>
    <${PagedTable} label="Users" of=${users} columns=${USER_COLUMNS} id=${user => user.name}
      empty=${html`<p>${parameters().like ? 'No user matches this filter.' : 'No user has a password.'}</p>`} />`}
  <//>`;

function remaining({ certificate: { expiresMs } }) {
  const days = Math.floor((expiresMs - Date.now()) / DAY_MS);
  return html`<span class=${days < WARN_DAYS ? 'late' : ''}>${days < 0 ? 'expired' : plural(days, 'day')}</span>`;
}

const CERTIFICATE_COLUMNS = [
  ['Subject', ({ certificate }) => certificate.subject, 'name'],
  ['Issuer', ({ certificate }) => certificate.issuer, 'wide'],
  ['Setting', ({ certificate }) => certificate.setting, 'wide whole'],
  ['Brokers', ({ nodes }) => nodes.join(', ')],
  ['Expires', ({ certificate }) => second(certificate.expiresMs), 'wide whole'],
  ['Expires in', remaining, 'number', 'certificate.expiresMs'],
];

const Certificates = () => html`
  <${Answered} answer=${useAnswer('certificates', {}, { everyMs: 10_000 })}>${report => html`
    <${Reported} of=${report} what="certificates" empty=${html`<p>The brokers do not use TLS.</p>`}>${all => html`
      <${Table} label="Certificates" columns=${CERTIFICATE_COLUMNS} rows=${all} />
      <p class="quiet">To renew a certificate, replace its file. The broker loads it without a restart.</p>`}
    <//>`}
  <//>`;

const TABS = { '': 'Users', roles: 'Roles', acls: 'ACLs', quotas: 'Quotas', check: 'Check access', denials: 'Denials', certificates: 'Certificates' };
const VIEWS = new Map([['roles', Roles], ['acls', Acls], ['quotas', Quotas], ['check', CheckAccess], ['denials', Denials], ['certificates', Certificates]]);

export const Security = ({ tab = '' }) => html`
  <${Title} text="Security" />
  <${Tabs} label="Security views" tabs=${TABS} current=${tab} addressOf=${securityUrl} />
  <${VIEWS.get(tab) ?? Users} />`;
