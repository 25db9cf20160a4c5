// The list of ACLs, and adding and removing them.
import { html } from './ui.js';
import { parameters } from './address.js';
import { send, useAnswer } from './api.js';
import { Action, Dialog, useForm } from './dialog.js';
import { Answered, Choice, Field, NameFilter } from './parts.js';
import { mlog } from './shell.js';
import { PagedTable } from './table.js';

export const RESOURCE_TYPES = { TOPIC: 'Topic', GROUP: 'Group', TRANSACTIONAL_ID: 'Transactional ID', CLUSTER: 'Cluster' };

/** The operations that the brokers check on each type of resource. */
export const OPERATIONS = {
  TOPIC: ['READ', 'WRITE', 'DESCRIBE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE'],
  CLUSTER: ['DESCRIBE', 'ALTER', 'CREATE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE', 'CLUSTER_ACTION'],
};

export const userOf = principal => principal.replace(/^User:(?!(User|Group|Role):)/, '');

/** The flag of a command that names a user, a group or a role. */
export const principalFlag = user => (/^(Group|Role):/.test(user) ? { principal: user } : { user });

export function resourceText({ resourceType, name, prefixed }) {
  const type = RESOURCE_TYPES[resourceType].replace(/^./, letter => letter.toLowerCase());
  if (resourceType === 'CLUSTER') return 'the cluster';
  if (prefixed) return `${type}s starting with ${name}`;
  return name === '*' ? `all ${type}s` : `${type} ${name}`;
}

export const aclText = acl =>
  `${acl.allow ? 'allow' : 'deny'} ${userOf(acl.principal)} ${acl.operation} on ${resourceText(acl)}${acl.host === '*' ? '' : ` from ${acl.host}`}`;

/** The flag of a command that names a resource. */
export const resourceFlag = ({ resourceType, name }) =>
  ({ [resourceType.toLowerCase().replace('_', '-')]: resourceType === 'CLUSTER' || name });

function aclCommand(verb, rule) {
  const { user, operation, prefixed, deny, host } = rule;
  return mlog(`acl ${verb}`, { ...principalFlag(user), operation, ...resourceFlag(rule), prefix: Boolean(prefixed), deny: Boolean(deny), host });
}

function addAcls({ user, resourceType, name, prefixed, deny, host }, operations) {
  const acl = {
    resourceType,
    name: resourceType === 'CLUSTER' ? 'kafka-cluster' : name,
    prefixed: Boolean(prefixed),
    principal: /^(User|Group|Role):./.test(user) ? user : `User:${user}`,
    host: host.trim() || '*',
    allow: !deny,
  };
  if (acl.name.endsWith('*') && (prefixed || name !== '*')) throw new Error(`invalid wildcard in '${name}': use '*' alone for all names, or a prefix without '*'`);
  return send('AlterAcls', { add: operations.map(operation => ({ ...acl, operation })) });
}

/** `initial` has the user, resource and operation with which the dialog opens. */
export function AddAcl({ initial = {}, onClose }) {
  const [form, field, set] = useForm({ user: '', resourceType: 'TOPIC', name: '', prefixed: '', deny: '', host: '', ...initial, chosen: [initial.operation ?? 'READ'] });
  const offered = [...OPERATIONS[form.resourceType], 'ALL'];
  const operations = offered.filter(each => form.chosen.includes(each));
  const named = form.resourceType !== 'CLUSTER';
  const { user, resourceType, name, deny, host } = form;
  const rule = { user, resourceType, name, deny, host, prefixed: named ? form.prefixed : '', operation: operations.join(',') };
  const toggle = operation => set('chosen', operations.includes(operation) ? operations.filter(each => each !== operation) : [...operations, operation]);
  return html`
    <${Dialog} title="Add an ACL" verb="Add" disabled=${!operations.length} onClose=${onClose}
      run=${() => addAcls(rule, operations)} shell=${aclCommand('add', rule)}>
      <div class="fields">
        <${Choice} label="Permission" options=${{ '': 'Allow', 1: 'Deny' }} ...${field('deny')} />
        <${Field} label="Principal" required placeholder="user, *, Group:… or Role:…" ...${field('user')} />
        <${Field} label="Client address" placeholder="any" ...${field('host')} />
      </div>
      <div class="fields">
        <${Choice} label="Resource" options=${RESOURCE_TYPES} ...${field('resourceType')} />
        ${named && html`
          <${Choice} label="Match" options=${{ '': 'Exact name', 1: 'Prefix' }} ...${field('prefixed')} />
          <${Field} label="Name" required placeholder=${form.prefixed ? '' : '* for all'} ...${field('name')} />`}
      </div>
      <fieldset>
        <legend>Operations</legend>
        ${offered.map(operation => html`
          <label class="check" key=${operation}>
            <input type="checkbox" checked=${operations.includes(operation)} onInput=${() => toggle(operation)} />${operation}
          </label>`)}
      </fieldset>
    <//>`;
}

export function RemoveAcl({ acl, onClose }) {
  const { principal, resourceType, name, operation } = acl;
  const rule = { user: userOf(principal), resourceType, name, operation, host: acl.host === '*' ? '' : acl.host, prefixed: acl.prefixed ? 1 : '', deny: acl.allow ? '' : 1 };
  return html`
    <${Dialog} title="Remove an ACL" verb="Remove" danger onClose=${onClose} run=${() => send('AlterAcls', { remove: [acl] })} shell=${aclCommand('remove', rule)}>
      <p>This removes the following ACL. The change also applies to connected clients.</p>
      <p><strong>${aclText(acl)}</strong></p>
    <//>`;
}

const COLUMNS = [
  ['Principal', acl => userOf(acl.principal), 'user', 'principal'],
  ['Permission', acl => html`<span class=${acl.allow ? '' : 'late'}>${acl.allow ? 'allow' : 'deny'}</span>`, 'wide whole', 'allow'],
  ['Operation', acl => html`${!acl.allow && html`<span class="late narrow">deny </span>`}${acl.operation.split(/(?<=_)/).map(part => html`${part}<wbr />`)}`, 'word', 'operation'],
  ['Resource', resourceText, 'name', 'resource'],
  ['Client address', acl => (acl.host === '*' ? 'any' : acl.host), 'wide', 'host'],
  ['Actions', acl => html`<${Action} label="Remove…" name="Remove: ${aclText(acl)}" needs="CHANGE_ACCESS" dialog=${RemoveAcl} acl=${acl} />`, 'actions'],
];

export const Acls = () => html`
  <${Answered} answer=${useAnswer('acls', parameters())}>${({ acls, inUse }) => html`
    ${!inUse && html`<p class="finding warning">This broker does not enforce ACLs. Restart the brokers with acls=on to enforce them.</p>`}
    <div class="tools"><${NameFilter} label="Filter by principal or resource" /><${Action} label="Add ACL…" needs="CHANGE_ACCESS" dialog=${AddAcl} /></div>
    <${PagedTable} label="ACLs" of=${acls} columns=${COLUMNS} id=${aclText}
      empty=${html`<p>${parameters().like ? 'No ACL matches this filter.' : 'No ACLs yet.'}</p>`} />`}
  <//>`;
