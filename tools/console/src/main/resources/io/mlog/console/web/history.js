// The charts of a page, for the last hour or the last day.
import { html } from './ui.js';
import { brokerUrl, go, groupUrl, here, parameters } from './address.js';
import { useAnswer } from './api.js';
import { Chart } from './chart.js';
import { bytes, compact, micros, second } from './format.js';
import { Answered } from './parts.js';

const MIN_INTERVALS = 20;

const perSecond = count => `${bytes(count)}/s`;
const groupLine = name => ({ label: name, href: groupUrl(name) });

/** Each chart has a title, a format, for each of its metrics a function that labels a line, and optionally a fixed maximum. */
const CHARTS = [
  ['Throughput', perSecond, { bytesIn: () => ({ label: 'In' }), bytesOut: () => ({ label: 'Out' }) }],
  ['Produce latency', micros, { produceP50: () => ({ label: 'Median' }), produceP99: () => ({ label: '99th percentile' }) }],
  ['Consumer lag in records', compact, { lag: groupLine }],
  ['Partial lag, without unavailable partitions', count => `${compact(count)}+`, { partialLag: groupLine }],
  ['Size on disk, without replicas', bytes, { size: () => ({ label: 'Size' }) }],
];

const ONE_DISK = ['Disk use', bytes, { diskUsed: () => ({ label: 'Used' }), diskSize: () => ({ label: 'Capacity' }) }];
const ALL_DISKS = ['Disk use', percent => `${Math.round(percent)} %`, { diskPercent: name => ({ label: name, href: brokerUrl(name) }) }, 100];

const diskPercents = lines => lines.filter(line => line.metric === 'diskUsed').map(({ name, values }) => {
  const sizes = lines.find(line => line.metric === 'diskSize' && line.name === name)?.values ?? [];
  return { metric: 'diskPercent', name, values: values.map((used, at) => (used >= 0 && sizes[at] > 0 ? (100 * used) / sizes[at] : -1)) };
});

function charts({ startMs, stepMs, lines: measured }, oneBroker) {
  const lines = [...measured, ...diskPercents(measured)];
  // The time before the first measurement is left out, so that a young broker's charts are readable.
  const first = Math.min(...lines.map(({ values }) => values.findIndex((value, at) => value >= 0 || at === values.length - MIN_INTERVALS)));
  const times = lines[0]?.values.map((_, at) => startMs + at * stepMs).slice(first);
  return [...CHARTS, oneBroker ? ONE_DISK : ALL_DISKS].map(([title, format, labels, max]) => {
    const drawn = lines.filter(line => labels[line.metric])
      .map(({ metric, name, values }) => ({ ...labels[metric](name), values: values.slice(first).map(value => (value < 0 ? null : value)) }));
    return drawn.length > 0 && html`<${Chart} key=${title} title=${title} format=${format} max=${max} times=${times} lines=${drawn} />`;
  });
}

const notes = ({ missing, restarted, incomplete }) => [
  missing.length > 0 && `No history from ${missing.join(', ')}.`,
  ...restarted.map(({ node, atMs }) => `${node} started at ${second(atMs)}; earlier values omit it.`),
  incomplete.length > 0 && `${incomplete.join(', ')} cannot record all topics and groups. Raise MLOG_HEAP.`,
].filter(Boolean).join(' ');

/** The charts of a `topic`, of `groups`, and of all `brokers` or one `node`. */
export function History({ groups = [], ...subject }) {
  const { day } = parameters();
  const named = Object.fromEntries(groups.toSorted().map((group, at) => [`group${at}`, group]));
  const answer = useAnswer('history', { ...subject, ...named, day }, { everyMs: 5000 });
  const period = (label, value) => html`
    <button aria-pressed=${Boolean(day) === Boolean(value)} onClick=${() => go(here({ day: value }), { replace: true })}>${label}</button>`;
  if (answer.data?.lines.length === 0 && !notes(answer.data)) return null;
  return html`
    <div class="apart history">
      <h2>History</h2>
      <div class="switch" role="group" aria-label="Period">${period('Last hour', '')}${period('Last day', 1)}</div>
    </div>
    <${Answered} answer=${answer}>${history => html`
      <div class="charts">${charts(history, subject.node)}</div>
      ${notes(history) && html`<p class="quiet">${notes(history)}</p>`}`}
    <//>`;
}
