// The members of roles, and adding and removing them.
import { html } from './ui.js';
import { parameters, securityUrl } from './address.js';
import { send, useAnswer } from './api.js';
import { Action, Dialog, useForm } from './dialog.js';
import { Answered, Choice, Field, NameFilter } from './parts.js';
import { mlog } from './shell.js';
import { PagedTable } from './table.js';

const KINDS = { 'User:': 'User', 'Group:': 'Group of a token' };

function AddMember({ existing, onClose }) {
  const [{ role, kind, name }, field] = useForm({ role: existing ?? '', kind: 'User:', name: '' });
  const member = name.startsWith(kind) ? name : kind + name;
  return html`
    <${Dialog} title=${existing ? `Add a member to ${existing}` : 'Add a member to a role'} verb="Add" onClose=${onClose}
      run=${() => send('AlterRoles', { add: [{ role, member }] })} shell=${mlog('role add', { member }, role)}>
      ${!existing && html`<${Field} label="Role" required ...${field('role')} />`}
      <div class="fields">
        <${Choice} label="Kind of member" options=${KINDS} ...${field('kind')} />
        <${Field} label="Name" required ...${field('name')} />
      </div>
      ${!existing && html`<p class="quiet">The first member creates the role.</p>`}
    <//>`;
}

const RemoveMember = ({ role, member, onClose }) => html`
  <${Dialog} title="Remove a member" verb="Remove" danger onClose=${onClose}
    run=${() => send('AlterRoles', { remove: [{ role, member }] })} shell=${mlog('role remove', { member }, role)}>
    <p>The ACLs of the role <strong>${role}</strong>, including its denials, no longer apply to <strong>${member}</strong>. The change also applies to connected clients.</p>
  <//>`;

const COLUMNS = [
  ['Role', ({ role }) => html`<a href=${securityUrl('acls', { like: `Role:${role}` })} title="View the ACLs of this role">${role}</a>`, 'name', 'role'],
  ['Member', ({ member }) => member, 'name', 'member'],
  ['Actions', ({ role, member }) => html`
    <${Action} label="Add another…" name="Add another member to ${role}, besides ${member}" needs="CHANGE_ACCESS" dialog=${AddMember} existing=${role} />
    <${Action} label="Remove…" name="Remove ${member} from ${role}" needs="CHANGE_ACCESS" dialog=${RemoveMember} role=${role} member=${member} />`, 'actions'],
];

export const Roles = () => html`
  <${Answered} answer=${useAnswer('roles', parameters())}>${members => html`
    <div class="tools"><${NameFilter} label="Filter by role or member" /><${Action} label="Add member…" needs="CHANGE_ACCESS" dialog=${AddMember} /></div>
    <${PagedTable} label="Roles" of=${members} columns=${COLUMNS} id=${({ role, member }) => JSON.stringify([role, member])}
      empty=${html`<p>${parameters().like ? 'No role matches this filter.' : 'No roles yet. A role gives its ACLs to several users and groups.'}</p>`} />`}
  <//>`;
