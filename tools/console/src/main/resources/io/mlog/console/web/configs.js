// The configs of a topic and the settings of a broker: the changed ones first, and values in units.
import { html } from './ui.js';
import { parameters } from './address.js';
import { command, useAnswer } from './api.js';
import { Action, useForm } from './dialog.js';
import { exact, inUnits } from './format.js';
import { Answered, Choice, Field, NameFilter } from './parts.js';
import { PreviewedDialog } from './preview.js';
import { mlog } from './shell.js';
import { Section } from './table.js';

const RARELY = { everyMs: 10_000 };

/** A config belongs to the first group that matches its name. */
const GROUPS = [
  ['Stored, but without effect', /throttled|preallocate|file\.delete|segment\.index|compression\.\w+\.level/],
  ['Tiered storage', /^(remote|local)\./],
  ['Retention and compaction', /retention|cleanup|compaction|cleanable/],
  ['Replication and durability', /insync|unclean|flush/],
  ['Records', /message|compression|schema|deadletter/],
  ['Segments', /segment|index/],
  ['Other', /./],
];
const CHANGED = 'Changed for this topic';

const groupOf = ({ name, source }) => (source === 'topic' ? CHANGED : GROUPS.find(([, names]) => names.test(name))[0]);

/** The configs that have no effect on this topic come last. */
function groupOrder(configs) {
  const [ineffective, tiering, retention, ...others] = GROUPS.map(([label]) => label);
  const tiered = configs.some(({ name, value }) => name === 'remote.storage.enable' && value === 'true');
  return [CHANGED, retention, ...(tiered ? [tiering, ...others] : [...others, tiering]), ineffective];
}

function Value({ name, value }) {
  const readable = inUnits(name, value);
  if (readable === 'unlimited') return readable;
  if (readable?.startsWith('same as')) return html`<span class="whole">${readable}</span> <code class="quiet wide">${value}</code>`;
  return html`<code>${exact(name, value)}</code>`;
}

function unitHint(name) {
  if (/[.-](ms|minutes)$/.test(name)) return 'Units: ms, s, m (minutes), h, d or w, such as 7d.';
  return /[.-]bytes(-per-second)?$/.test(name) && 'Units: KB, MB, GB, TB, KiB, MiB, GiB or TiB, such as 1GiB.';
}

/** The field for a new value, with that value in units. */
const ValueField = ({ name, field }) => html`
  <${Field} label="Value (leave empty for the default)" ...${field} />
  <p class="quiet" aria-live="polite">${inUnits(name, field.value.trim())}</p>
  ${unitHint(name) && html`<p class="quiet">${unitHint(name)}</p>`}`;

function ChangeConfig({ topic, config, onClose }) {
  const [{ value }, field] = useForm({ value: config.value ?? '' });
  const line = `${config.name}=${value.trim()}`;
  return html`
    <${PreviewedDialog} title="Change ${config.name}" verb="Change" onClose=${onClose}
      change=${{ change: 'config', topic, name: config.name }} value=${value}
      run=${identity => command('alter-topic', { topic, identity }, line)} shell=${mlog('topic alter', { topic, config: line })}>
      <${ValueField} name=${config.name} field=${field('value')} />
    <//>`;
}

export function TopicConfigs({ topic }) {
  const columns = [
    ['Config', config => config.name, 'name'],
    ['Value', config => html`<${Value} ...${config} />`, '', false],
    ['Source', config => config.source, 'wide whole'],
    ['Actions', config => html`<${Action} label="Change…" name="Change ${config.name}" needs=${['CONFIGURE_TOPIC', topic]} dialog=${ChangeConfig} topic=${topic} config=${config} />`, 'actions'],
  ];
  return html`
    <${Answered} answer=${useAnswer('configs', { topic }, RARELY)}>${configs => (configs.length ? html`
      <div class="configs">${groupOrder(configs).map(label => html`
        <${Section} key=${label} label=${label} columns=${columns} rows=${configs.filter(config => groupOf(config) === label)} id=${row => row.name} />`)}
      </div>` : html`<p>You are not authorized to view the configs of this topic.</p>`)}
    <//>`;
}

function ChangeSetting({ node, setting: { name, value: before, source, meaning }, onClose }) {
  const [{ value, scope }, field] = useForm({ value: before ?? '', scope: source === 'node' ? 'node' : 'all' });
  const target = scope === 'node' ? node : undefined;
  return html`
    <${PreviewedDialog} title="Change ${name}" verb="Change" onClose=${onClose}
      change=${{ change: 'setting', name, node: target }} value=${value}
      run=${() => command('change-setting', { name, node: target }, value)} shell=${mlog('config', { node: target, set: `${name}=${value.trim()}` })}>
      <p>${meaning}</p>
      <${Choice} label="Apply to" options=${{ all: 'All brokers', node: `Only ${node}` }} ...${field('scope')} />
      <${ValueField} name=${name} field=${field('value')} />
      ${source === 'node' && !target && html`<p class="finding warning">${node} keeps its own value until you remove it.</p>`}
    <//>`;
}

const SOURCES = { node: 'this broker', cluster: 'all brokers', start: 'startup' };

export function BrokerSettings({ node }) {
  const columns = [
    ['Setting', row => html`${row.name}<div class="quiet meaning wide">${row.meaning}</div>`, 'name', 'name'],
    ['Value', row => html`<${Value} ...${row} />`, '', false],
    ['Source', row => SOURCES[row.source] ?? row.source, 'wide whole'],
    ['Actions', row => row.changeable && html`<${Action} label="Change…" name="Change ${row.name}" needs="CONFIGURE_CLUSTER" dialog=${ChangeSetting} node=${node} setting=${row} />`, 'actions'],
  ];
  const group = row => {
    if (row.source !== 'default') return 'Changed settings';
    return row.changeable ? 'Defaults that can be changed now' : 'Defaults that need a restart to change';
  };
  const like = (parameters().like ?? '').toLowerCase();
  return html`
    <h2>Settings</h2>
    <${NameFilter} />
    <${Answered} answer=${useAnswer('settings', { node }, RARELY)}>${settings => html`
      <div class="configs">${['Changed settings', 'Defaults that can be changed now', 'Defaults that need a restart to change'].map(label => html`
        <${Section} key=${label} label=${label} columns=${columns} id=${row => row.name}
          rows=${settings.filter(row => row.name.includes(like) && group(row) === label)} />`)}
      </div>`}
    <//>`;
}
