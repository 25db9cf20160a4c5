// One chart over time. uPlot draws it; the legend shows the values at the pointer, or else the latest ones.
import { html, useEffect, useRef, useState } from './ui.js';
import { inUtc, second } from './format.js';

const HEIGHT = 150;
const color = name => () => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

/** A value without neighbors has no line, and is drawn as a point. */
function isolated({ data }, line) {
  return data[line].flatMap((value, at, all) => (value !== null && (all[at - 1] ?? all[at + 1] ?? null) === null ? [at] : []));
}

function options(Plot, { lines, format, max }, width, onCursor) {
  const axis = { stroke: color('quiet'), font: '11px system-ui, sans-serif', ticks: { show: false }, grid: { stroke: color('rule'), width: 1 } };
  return {
    width,
    height: HEIGHT,
    ms: 1,
    padding: [10, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    tzDate: ms => (inUtc() ? Plot.tzDate(new Date(ms), 'Etc/UTC') : new Date(ms)),
    scales: { y: { range: max ? [0, max] : (_, least, most) => [0, most ? Plot.rangeNum(0, Math.max(4, most), 0.1, true)[1] : 4] } },
    axes: [
      { ...axis, size: 24, space: 64, grid: { show: false }, values: (_, ticks) => ticks.map(ms => second(ms).slice(11, 16)) },
      { ...axis, size: 68, space: 28, incrs: Array.from({ length: 48 }, (_, n) => [1, 2, 5][n % 3] * 10 ** Math.floor(n / 3)), values: (_, ticks) => ticks.map(format) },
    ],
    series: [{}, ...lines.map((_, at) => ({ stroke: color(`line-${at}`), width: 1.5, points: { show: false, size: 4, fill: color(`line-${at}`), filter: isolated } }))],
    hooks: { setCursor: [plot => onCursor(plot.cursor.idx ?? undefined)] },
  };
}

function usePlot(box, chart, onCursor) {
  const [plot, setPlot] = useState();
  useEffect(() => {
    const stop = new AbortController();
    import('./lib/uplot.js').then(({ default: Plot }) => {
      if (stop.signal.aborted || !box.current) return;
      const made = new Plot(options(Plot, chart, box.current.clientWidth, onCursor), [[]], box.current);
      const resizes = new ResizeObserver(([{ contentRect: { width } }]) => made.setSize({ width, height: HEIGHT }));
      resizes.observe(box.current);
      const scheme = matchMedia('(prefers-color-scheme: dark)');
      scheme.onchange = () => made.redraw();
      stop.signal.onabort = () => {
        scheme.onchange = null;
        resizes.disconnect();
        made.destroy();
      };
      setPlot(made);
    });
    return () => {
      stop.abort();
      setPlot();
    };
  }, [chart.lines.length, inUtc()]);
  return plot;
}

/** `lines` are `{label, values, href}`, with a value or null for each of the `times`. `max` fixes the top of the axis. */
export function Chart({ title, times, lines, format, max }) {
  const box = useRef();
  const [cursor, setCursor] = useState();
  const plot = usePlot(box, { lines, format, max }, setCursor);
  useEffect(() => {
    if (plot?.series.length === lines.length + 1) plot.setData([times, ...lines.map(line => line.values)]);
  }, [plot, times]);
  const last = times.length - 1;
  const at = Math.min(last, cursor ?? last);
  const value = ({ values }) => (values[at] === null ? '–' : format(values[at]));

  function move(event) {
    const next = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: last }[event.key];
    if (next === undefined || !plot) return;
    event.preventDefault();
    plot.setCursor({ left: Math.max(0, plot.valToPos(times[Math.min(last, Math.max(0, next))], 'x')), top: 0 });
  }

  return html`
    <figure class="chart" aria-label=${title}>
      <figcaption class="apart"><strong>${title}</strong><span class="quiet whole">${cursor === undefined ? 'latest sample' : second(times[at]).slice(5)}</span></figcaption>
      <div ref=${box} class="plot" tabindex="0" onKeyDown=${move} onBlur=${() => plot?.setCursor({ left: -10, top: -10 })}
        role="slider" aria-label="Time in the chart ${title}" aria-valuemin="0" aria-valuemax=${last} aria-valuenow=${at}
        aria-valuetext="${second(times[at])}: ${lines.map(line => `${line.label} ${value(line)}`).join(', ')}" />
      <ul>${lines.map((line, index) => html`
        <li class="line-${index}">${line.href ? html`<a href=${line.href}>${line.label}</a>` : html`<span>${line.label}</span>`}${' '}<strong>${value(line)}</strong></li>`)}
      </ul>
    </figure>`;
}
