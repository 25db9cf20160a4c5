// The subjects of the schema registry, one subject with its versions, and one schema by its ID.
import { html } from './ui.js';
import { SCHEMAS_PATH, go, here, parameters, subjectUrl, url } from './address.js';
import { command, useAnswer } from './api.js';
import { Action, Dialog, useForm } from './dialog.js';
import { plural } from './format.js';
import { Answered, Choice, NameFilter, Shell, Title } from './parts.js';
import { RegisterSchema, TYPES } from './register-schema.js';
import { mlog } from './shell.js';
import { PagedTable, Table } from './table.js';

const RARELY = { everyMs: 10_000 };
const CHANGES = { '+': 'added', '-': 'removed', '@': 'quiet' };

const typeName = type => TYPES[type] ?? type;

const COLUMNS = [
  ['Subject', row => html`<a href=${subjectUrl(row.subject)}>${row.subject}</a>`, 'name', 'subject'],
  ['Type', row => typeName(row.schemaType), 'whole'],
  ['Latest version', row => row.version, 'number'],
  ['Schema ID', row => row.id, 'number wide'],
];

const USE_COLUMNS = [
  ['Subject', use => html`<a href=${subjectUrl(use.subject, use.version)}>${use.subject}</a>`, 'name', 'subject'],
  ['Version', use => use.version, 'number', 'version'],
];

const REFERENCE_COLUMNS = [['Name', reference => reference.name, 'name'], ...USE_COLUMNS];

const NoSchemas = () => html`
  <p>No schemas yet. Set <code>schema.registry.url</code> in your serializer to a broker's address, or register a schema:</p>
  <${Shell}>${mlog('schema register orders-value order.avsc')}<//>`;

function Subjects() {
  const none = parameters().like ? html`<p>No subject matches this filter.</p>` : html`<${NoSchemas} />`;
  return html`
    <${Title} text="Schemas"><${Action} label="Register schema…" needs="REGISTER_SCHEMA" dialog=${RegisterSchema} /><//>
    <${NameFilter} />
    <${Answered} answer=${useAnswer('schemas', parameters(), RARELY)}>${subjects => html`
      <${PagedTable} label="Subjects" of=${subjects} columns=${COLUMNS} id=${row => row.subject} empty=${none} />`}
    <//>`;
}

const Definition = ({ of: { text, cut, references } }) => html`
  <h2>Schema</h2>
  <pre class="schema" tabindex="0">${text}</pre>
  ${cut && html`<p class="quiet">Only the beginning is shown. Use mlog schema show to get the whole schema.</p>`}
  ${references.length > 0 && html`
    <h2>References</h2>
    <${Table} label="References" columns=${REFERENCE_COLUMNS} rows=${references} />`}`;

const Differences = ({ subject, from, version }) => html`
  <h2>Changes from version ${from} to version ${version}</h2>
  <${Answered} answer=${useAnswer('schema-diff', { subject, from, version }, { once: true })}>${({ lines, cut }) => html`
    ${lines.length
      ? html`<pre class="schema diff" tabindex="0">${lines.map(line => html`<span class=${CHANGES[line[0]]}>${line}</span>`)}</pre>`
      : html`<p>The two versions have the same text and references.</p>`}
    ${cut && html`<p class="quiet">Only the beginning is shown. Use mlog schema diff to get all changes.</p>`}`}
  <//>`;

const VersionChoice = ({ label, versions, value, onChoose, children }) => html`
  <label>
    <span>${label}</span>
    <select value=${value} onInput=${event => onChoose(event.target.value)}>
      ${children}
      ${versions.toReversed().map(version => html`<option value=${version}>Version ${version}</option>`)}
    </select>
  </label>`;

/** Unless the address says otherwise, a version is compared with the one before it. */
function Versions({ subject, versions, version, level, schema }) {
  const from = parameters().from ?? versions.findLast(each => each < version) ?? 'none';
  return html`
    <p class="quiet">
      ${typeName(schema.type)} · schema ID ${schema.id} · ${plural(versions.length, 'version')} · compatibility ${level.name}${!level.own && ` (${level.source})`}
    </p>
    <div class="fields">
      <${VersionChoice} label="Show" versions=${versions} value=${version} onChoose=${chosen => go(here({ version: chosen, from: '' }))} />
      ${versions.length > 1 && html`
        <${VersionChoice} label="Compare with" versions=${versions.filter(each => each !== version)} value=${from}
          onChoose=${chosen => go(here({ version, from: chosen }))}><option value="none">No version</option><//>`}
    </div>
    ${from !== 'none' && html`<${Differences} key="${from} ${version}" subject=${subject} from=${from} version=${version} />`}
    <${Definition} of=${schema} />`;
}

const LEVELS = ['NONE', 'BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE'];

function ChangeCompatibility({ subject, level: before, onClose }) {
  const [{ level }, field] = useForm({ level: before.own ? before.name : '' });
  return html`
    <${Dialog} title="Change the compatibility of ${subject}" verb="Change" onClose=${onClose}
      run=${() => command('set-compatibility', { subject, level })} shell=${mlog('schema compatibility', { set: level.toLowerCase(), reset: !level }, subject)}>
      <${Choice} label="Compatibility" options=${{ '': 'Inherited', ...Object.fromEntries(LEVELS.map(name => [name, name])) }} ...${field('level')} />
      <p>The level applies to later registrations. The registered versions are not checked again.</p>
    <//>`;
}

function DeleteVersion({ subject, version: shown, versions, onClose }) {
  // A refresh can show a newer version behind the dialog.
  const [{ version }] = useForm({ version: shown });
  async function run() {
    await command('delete-schema-version', { subject, version });
    go(versions.length > 1 ? subjectUrl(subject) : url(SCHEMAS_PATH));
  }
  return html`
    <${Dialog} title="Delete version ${version} of ${subject}" verb="Delete" danger run=${run} onClose=${onClose} shell=${mlog('schema delete', { version }, subject)}>
      <p>This is a soft delete. The version is hidden, and records with its schema can still be decoded.</p>
    <//>`;
}

function Subject({ subject }) {
  const answer = useAnswer('subject', { subject, version: parameters().version }, RARELY);
  return html`
    <${Title} text=${subject}>
      ${answer.data && html`<${Action} label="Register new version…" needs=${['REGISTER_SCHEMA', subject]} dialog=${RegisterSchema} subject=${subject} base=${answer.data.schema} />`}
      ${answer.data && html`<${Action} label="Change compatibility…" needs=${['CONFIGURE_SUBJECT', subject]} dialog=${ChangeCompatibility} subject=${subject} level=${answer.data.level} />`}
      ${answer.data && html`<${Action} label="Delete version…" needs=${['DELETE_SCHEMA', subject]} dialog=${DeleteVersion} subject=${subject} version=${answer.data.version} versions=${answer.data.versions} />`}
    <//>
    <${Answered} answer=${answer}>${found => html`<${Versions} subject=${subject} ...${found} />`}<//>`;
}

const Identified = ({ id }) => html`
  <${Title} text="Schema ${id}" />
  <${Answered} answer=${useAnswer('schema', { ...parameters(), id }, RARELY)}>${({ uses, schema }) => html`
    <p class="quiet">${typeName(schema.type)} · used by ${plural(uses.all, 'version')}</p>
    <${PagedTable} label="Versions with this schema" of=${uses} columns=${USE_COLUMNS} />
    <${Definition} of=${schema} />`}
  <//>`;

export function Schemas() {
  const { subject, id } = parameters();
  if (subject) return html`<${Subject} key=${subject} subject=${subject} />`;
  return id ? html`<${Identified} key=${id} id=${id} />` : html`<${Subjects} />`;
}
