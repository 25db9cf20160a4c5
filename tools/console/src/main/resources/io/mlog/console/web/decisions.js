// Whether a user may do something, and what the brokers have recently denied.
import { html } from './ui.js';
import { go, here, parameters, securityUrl } from './address.js';
import { useAnswer } from './api.js';
import { aclText, AddAcl, OPERATIONS, RemoveAcl, RESOURCE_TYPES, principalFlag, resourceFlag, resourceText, userOf } from './acls.js';
import { Action, useForm } from './dialog.js';
import { number, second } from './format.js';
import { Answered, Choice, Field, Reported, Shell } from './parts.js';
import { mlog } from './shell.js';
import { Table } from './table.js';

function Decision({ question }) {
  const { user, groups, operation, resourceType, name, host } = question;
  const needed = { allow: true, principal: user, operation, resourceType, name, host: '*' };
  return html`
    <${Answered} answer=${useAnswer('check-access', question)}>${({ allowed, cause, acl, sentence }) => html`
      <p class="finding ${allowed ? 'allowed' : 'problem'}" role="status">${sentence}</p>
      ${acl && html`
        <div class="buttons"><p>Deciding ACL: <strong>${aclText(acl)}</strong></p><${Action} label="Remove this ACL…" needs="CHANGE_ACCESS" dialog=${RemoveAcl} acl=${acl} /></div>`}
      ${['NO_ACL', 'OTHER_ACLS'].includes(cause) && html`
        <div class="buttons">
          <p>This ACL would allow it: <strong>${aclText(needed)}</strong></p>
          <${Action} label="Add this ACL…" needs="CHANGE_ACCESS" dialog=${AddAcl} initial=${{ user, operation, resourceType, name }} />
        </div>`}
      ${!host && ['ACL', 'NO_ACL', 'OTHER_ACLS'].includes(cause) && html`<p class="quiet">Without a client address, ACLs for specific addresses are ignored.</p>`}
      <${Shell}>${mlog('acl check', { ...principalFlag(user), 'member-of': groups.split('\n').map(group => group.trim()), operation, ...resourceFlag(question), host })}<//>`}
    <//>`;
}

function Question({ asked }) {
  const [form, field] = useForm(asked);
  const operations = OPERATIONS[form.resourceType];
  const operation = operations.includes(form.operation) ? form.operation : operations[0];

  function submit(event) {
    event.preventDefault();
    go(here({ ...form, operation }));
  }

  return html`
    <form class="fields" onSubmit=${submit}>
      <${Field} label="Principal" required placeholder="user, Group:… or Role:…" ...${field('user')} />
      <label><span>Groups of the token</span><textarea rows="1" placeholder="one per line" ...${field('groups')} /></label>
      <${Choice} label="Operation" options=${Object.fromEntries(operations.map(each => [each, each]))} ...${field('operation')} value=${operation} />
      <${Choice} label="Resource" options=${RESOURCE_TYPES} ...${field('resourceType')} />
      ${form.resourceType !== 'CLUSTER' && html`<${Field} label="Name" required ...${field('name')} />`}
      <${Field} label="Client address" placeholder="optional" ...${field('host')} />
      <button class="primary">Check</button>
    </form>`;
}

export function CheckAccess() {
  const { user = '', groups = '', operation = 'READ', resourceType, name = '', host = '' } = parameters();
  const asked = { user, groups, operation, resourceType: Object.hasOwn(RESOURCE_TYPES, resourceType) ? resourceType : 'TOPIC', name, host };
  return html`
    <h2>Can this user do this?</h2>
    <${Question} key="form ${location.search}" asked=${asked} />
    ${user && html`<${Decision} key=${location.search} question=${asked} />`}`;
}

function ruleLink({ denial: { principal, operation, resourceType, name, host } }) {
  const address = securityUrl('check', { user: userOf(principal), operation, resourceType, name, host });
  return html`<a href=${address} title="View the ACL that would allow this">${operation} on ${resourceText({ resourceType, name })}</a>`;
}

const COLUMNS = [
  ['Last denied', ({ denial }) => second(denial.lastMs), 'wide whole'],
  ['User', ({ denial }) => userOf(denial.principal), 'name'],
  ['Missing permission', row => html`${ruleLink(row)}${row.trial && html` <span class="quiet">(only logged)</span>`}`, 'name'],
  ['Client address', ({ denial }) => denial.host, 'wide'],
  ['Broker', ({ node }) => node, 'wide whole'],
  ['Times', ({ denial }) => number(denial.count), 'number'],
];

const idOf = ({ node, denial: { principal, host, operation, resourceType, name } }) => JSON.stringify([node, principal, host, operation, resourceType, name]);

export const Denials = () => html`
  <${Answered} answer=${useAnswer('denials')}>${report => html`
    <${Reported} of=${report} what="denials" empty=${html`<p>No operation has been denied since the brokers started.</p>`}>${denials => html`
      <p class="quiet">The most recent denials since each broker started. Select a permission to see the ACL that would allow it. Enter the user's groups there, because the list does not keep them.</p>
      <${Table} label="Denials" columns=${COLUMNS} rows=${denials} id=${idOf} />`}
    <//>`}
  <//>`;
