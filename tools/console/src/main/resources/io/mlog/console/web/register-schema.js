// Registering a schema. The dialog registers only the input that has passed the compatibility check.
import { html, useState } from './ui.js';
import { go, subjectUrl } from './address.js';
import { ask, command } from './api.js';
import { Dialog, useForm } from './dialog.js';
import { Choice, Field, Problem } from './parts.js';
import { mlog } from './shell.js';

export const TYPES = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

const EXTENSIONS = { AVRO: '.avsc', PROTOBUF: '.proto', JSON: '.json' };
const MAX_FILE_BYTES = 2 ** 21;

/** The text of a file in UTF-8, or in UTF-16 with a byte order mark. */
async function textOf(file) {
  if (file.size > MAX_FILE_BYTES) throw new Error(`${file.name} is too large: a schema can have at most 1 MiB.`);
  const bytes = new Uint8Array(await file.arrayBuffer());
  try {
    return new TextDecoder({ 0xff: 'utf-16le', 0xfe: 'utf-16be' }[bytes[0]] ?? 'utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new Error(`${file.name} is not UTF-8 text. Save it as UTF-8.`);
  }
}

function Verdict({ existing, latest, level, problems }) {
  if (existing) return html`<p class="finding">This schema is already registered as version ${existing}.</p>`;
  if (problems.length > 0) {
    return html`
      <div class="finding cause problem">
        <strong>The schema is not compatible (${level}).</strong>
        <ul>${problems.map(problem => html`<li>${problem}</li>`)}</ul>
      </div>`;
  }
  if (!latest) return html`<p class="finding allowed">The schema is valid. Registering it creates a new subject.</p>`;
  return level === 'NONE'
    ? html`<p class="finding warning">The schema is valid, but was not compared with version ${latest}, because the compatibility level is NONE.</p>`
    : html`<p class="finding allowed">The schema is compatible (${level}), and will follow version ${latest}.</p>`;
}

/** `base` is the version of `subject` that the user starts from. */
export function RegisterSchema({ subject = '', base = { type: 'AVRO', text: '', references: [] }, onClose }) {
  const [form, field, set] = useForm({
    subject,
    type: base.type,
    text: base.cut ? '' : base.text,
    references: base.references.map(each => `${each.name}=${each.subject}:${each.version}`).join('\n'),
  });
  const [checked, setChecked] = useState();
  const [fileProblem, setFileProblem] = useState();
  const verdict = checked?.form === form && checked.verdict;
  const passed = verdict && !verdict.existing && verdict.problems.length === 0;
  const references = form.references.split('\n').map(line => line.trim()).filter(Boolean);
  const target = { subject: subject || form.subject.trim(), type: form.type, references: references.join('\n') };
  const body = form.text.replace(/^\uFEFF/, '');

  async function run() {
    if (passed) {
      await command('register-schema', target, body);
      onClose();
      go(subjectUrl(target.subject));
    } else {
      setChecked({ form, verdict: await ask('check-schema', target, { body }) });
    }
  }

  async function load({ target: { files: [file] } }) {
    if (!file) return;
    try {
      set('text', await textOf(file));
      if (!subject) set('type', Object.keys(TYPES).find(type => file.name.toLowerCase().endsWith(EXTENSIONS[type])) ?? form.type);
      setFileProblem();
    } catch (problem) {
      setFileProblem(problem);
    }
  }

  return html`
    <${Dialog} title="Register a schema" verb=${passed ? 'Register' : 'Check compatibility'} stays run=${run} onClose=${onClose}
      shell=${mlog('schema register', { reference: references }, target.subject || 'SUBJECT', `schema${EXTENSIONS[form.type]}`)}>
      <div class="fields">
        <${Field} label="Subject" placeholder="TOPIC-value" required readOnly=${Boolean(subject)} ...${field('subject')} />
        <${Choice} label="Type" options=${TYPES} ...${field('type')} />
      </div>
      <label><span>Schema</span><textarea rows="10" required spellcheck=${false} ...${field('text')} /></label>
      <${Field} label="Load from a file" type="file" onChange=${load} />
      <${Problem} of=${fileProblem} />
      <label><span>References</span><textarea rows="2" placeholder="NAME=SUBJECT:VERSION, one per line" spellcheck=${false} ...${field('references')} /></label>
      <div role="status">${verdict && html`<${Verdict} ...${verdict} />`}</div>
    <//>`;
}
