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

/** Each chart has a title, a format, and for each of its metrics a function that labels a line. */
const CHARTS = [
  ['Throughput', perSecond, { bytesIn: () => ({ label: 'In' }), bytesOut: () => ({ label: 'Out' }) }],
  ['Produce latency', micros, { produceP50: () => ({ label: 'Median' }), produceP99: () => ({ label: '99th percentile' }) }],
  ['Consumer lag in records', compact, { lag: groupLine }],
  ['Partial lag, without unavailable partitions', count => `${compact(count)}+`, { partialLag: groupLine }],
  ['Size on disk, without replicas', bytes, { size: () => ({ label: 'Size' }) }],
  ['Disk use', bytes, { diskUsed: name => ({ label: name, href: brokerUrl(name) }) }],
];

const ONE_DISK = { diskUsed: () => ({ label: 'Used' }), diskSize: () => ({ label: 'Capacity' }) };

function charts({ startMs, stepMs, lines }, oneBroker) {
  // The time before the first measurement is left out, so that a young broker's charts are readable.
  const first = Math.min(...lines.map(({ values }) => values.findIndex((value, at) => value >= 0 || at === values.length - MIN_INTERVALS)));
  const times = lines[0]?.values.map((_, at) => startMs + at * stepMs).slice(first);
  return CHARTS.map(([title, format, metrics]) => {
    const labels = oneBroker && metrics.diskUsed ? ONE_DISK : metrics;
    const drawn = lines.filter(line => labels[line.metric])
      .map(({ metric, name, values }) => ({ ...labels[metric](name), values: values.slice(first).map(value => (value < 0 ? null : value)) }));
    return drawn.length > 0 && html`<${Chart} key=${title} title=${title} format=${format} times=${times} lines=${drawn} />`;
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
