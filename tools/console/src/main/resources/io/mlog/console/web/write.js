// Writing a record, a new one or an old one again. What is not edited keeps its bytes.
import { html, useEffect, useState } from './ui.js';
import { go, parameters, recordUrl } from './address.js';
import { ask, command, useAnswer } from './api.js';
import { Dialog, useForm } from './dialog.js';
import { indented, recordLine } from './format.js';
import { afterInput, joined, split } from './line-endings.js';
import { Field, Problem } from './parts.js';
import { TYPES } from './register-schema.js';
import { mlog, quotedJson } from './shell.js';

const LONGEST_COMMAND = 4000;
const SCHEMA_LOOKUP_MS = 10_000;
const NEW_RECORD = { value: { text: '' }, headers: [] };
const FORMS = { text: 'Text', base64: 'Base64', none: 'Null' };

function editable(data) {
  if (!data) return { form: 'none', ...split('') };
  return data.base64 ? { form: 'base64', ...split(data.base64) } : { form: 'text', ...split(data.text) };
}

function edited(data) {
  const { form, typed } = data;
  if (form === 'none') return null;
  return form === 'base64' && typed ? { base64: typed } : { text: joined(data) };
}

function DataField({ label, rows = 1, of: data, onChange }) {
  const { form, typed } = data;
  const type = event => onChange(afterInput(form === 'none' ? editable({ text: '' }) : data, event));
  return html`
    <div class="data">
      <label>
        <span>${label}</span>
        <textarea rows=${rows} spellcheck=${false} value=${form === 'none' ? '' : typed} onInput=${type} />
      </label>
      <select aria-label="${label} format" value=${form} onInput=${event => onChange({ ...data, form: event.target.value })}>
        ${Object.entries(FORMS).map(([each, name]) => html`<option value=${each}>${name}</option>`)}
      </select>
    </div>`;
}

function Headers({ of: headers, onChange }) {
  const change = (index, part) => onChange(headers.with(index, { ...headers[index], ...part }));
  const add = () => onChange([...headers, { key: '', value: editable({ text: '' }) }]);
  return html`
    ${headers.map(({ key, value }, index) => html`
      <div class="fields">
        <${Field} label="Header ${index + 1} name" value=${key} onInput=${event => change(index, { key: event.target.value })} />
        <${DataField} label="Header ${index + 1} value" of=${value} onChange=${next => change(index, { value: next })} />
        <button type="button" onClick=${() => onChange(headers.toSpliced(index, 1))}>Remove</button>
      </div>`)}
    <div><button type="button" onClick=${add}>Add header</button></div>`;
}

/** Whether an encoded Protobuf value is of the first message in its schema, whose index is one zero byte. */
function isFirstMessage({ value, headers }) {
  const guid = headers.findLast(header => header.key === '__value_schema_id');
  return atob((guid ?? { value }).value?.base64 ?? '').charCodeAt(guid ? 17 : 5) === 0;
}

const MessageField = input => html`
  <${Field} label="Protobuf message" placeholder=${input.required ? 'required' : 'first in the schema'} ...${input} />`;

/** JSON does not name its message, so the user must if the edited record is not of the first one. */
function EditedMessageField({ record, changed, ...input }) {
  const { data } = useAnswer('schema', { id: record.decoded.value.schemaId }, { once: true });
  return html`<${MessageField} required=${changed && data?.schema.type === 'PROTOBUF' && !isFirstMessage(record)} ...${input} />`;
}

/** `{pending, key, value, problem}` with a topic's latest schemas. Records can also be produced while the registry is unavailable. */
function useTopicSchema(topic, wanted) {
  const [state, setState] = useState({ pending: wanted });
  useEffect(() => {
    if (!wanted) return;
    ask('topic-schema', { topic }, { signal: AbortSignal.timeout(SCHEMA_LOOKUP_MS) }).then(setState, problem => setState({ problem }));
  }, []);
  return state;
}

function SampleButton({ of: query, replaces, onSample }) {
  const [problem, setProblem] = useState();
  async function insert() {
    try {
      const { json } = await ask('schema-sample', query);
      if (json) onSample(indented(json));
      setProblem(!json && { message: 'The broker cannot build a sample of this schema. Enter the value as JSON.' });
    } catch (error) {
      setProblem(error);
    }
  }
  return html`
    <div><button type="button" onClick=${insert}>${replaces ? 'Replace with sample value' : 'Insert sample value'}</button></div>
    <${Problem} of=${problem} />`;
}

/** A decoded value is edited as JSON, and is encoded again only if it or its schema was changed. */
export function WriteRecord({ topic, record = NEW_RECORD, onClose }) {
  const decoded = record.decoded?.value?.json && !record.decoded.value.cut ? record.decoded.value : undefined;
  const [json] = useState(() => decoded && indented(decoded.json));
  const [key, setKey] = useState(editable(record.key));
  const [value, setValue] = useState(editable(decoded ? { text: json } : record.value));
  const [headers, setHeaders] = useState(record.headers.map(header => ({ ...header, value: editable(header.value) })));
  const { pending, key: latestOfKey, value: latest, problem } = useTopicSchema(topic, record === NEW_RECORD);
  const [form, field] = useForm({ partition: record.partition ?? '', schema: decoded?.schemaId?.toString(), message: '' });
  const { partition, schema = latest ? 'latest' : '', keySchema = latestOfKey ? 'latest' : '', message } = form;
  const selected = schema.trim() === 'latest' && latest;
  const kept = decoded && edited(value)?.text === json && schema === `${decoded.schemaId}` && !message;
  const encoding = {
    'key-schema': keySchema.trim(),
    ...(!kept && schema.trim() && { schema: schema.trim(), message: message.trim() }),
  };
  const line = recordLine({
    partition: partition === '' ? undefined : Number(partition),
    key: edited(key),
    value: kept ? record.value : edited(value),
    headers: headers.map(header => ({ ...header, value: edited(header.value) })),
  });
  const producer = mlog('produce', { input: 'json', ...encoding }, topic);
  const shell = line.length > LONGEST_COMMAND ? `${producer} < record.jsonl` : `printf '%s\\n' ${quotedJson(line)} | ${producer}`;

  async function run() {
    const written = await command('write', { topic, ...encoding }, line);
    if (!parameters().follow) go(recordUrl(topic, written));
  }

  return html`
    <${Dialog} title="Produce a record" verb="Produce" run=${run} shell=${shell} disabled=${pending} onClose=${onClose}>
      <${DataField} label="Key" of=${key} onChange=${setKey} />
      ${latestOfKey && html`<${Field} label="Encode JSON key with schema (latest or an ID)" placeholder="no encoding" ...${field('keySchema')} value=${keySchema} />`}
      <${DataField} label="Value" rows=${decoded || latest ? 8 : 5} of=${value} onChange=${setValue} />
      ${encoding.schema && !decoded && html`
        <${SampleButton} of=${{ topic, ...encoding }} replaces=${Boolean(value.typed)} onSample=${text => setValue(editable({ text }))} />`}
      <div class="fields">
        <${Field} label="Encode JSON with schema (latest or an ID)" placeholder="no encoding" ...${field('schema')} value=${schema} />
        ${schema && (!selected || selected.schemaType === 'PROTOBUF') && (decoded
          ? html`<${EditedMessageField} record=${record} changed=${!kept} ...${field('message')} />`
          : html`<${MessageField} ...${field('message')} />`)}
      </div>
      ${selected && html`<p class="quiet">${selected.subject}, version ${selected.version} · ${TYPES[selected.schemaType]} · schema ID ${selected.id}</p>`}
      ${problem && html`<p class="finding warning">The topic's schema could not be looked up: ${problem.message}</p>`}
      <${Headers} of=${headers} onChange=${setHeaders} />
      <${Field} label="Partition" type="number" min="0" placeholder="automatic" ...${field('partition')} />
    <//>`;
}
