// The strip of how much was written when. A click or an arrow key goes to that time.
import { html } from './ui.js';
import { useAnswer } from './api.js';
import { inUnits, plural, second } from './format.js';

export function Volume({ topic, before, onPick }) {
  const { data } = useAnswer('volume', { topic }, { everyMs: 30_000 });
  if (!data) return html`<div class="volume"></div>`;
  const { fromMs, barMs, bars, missing } = data;
  const gap = missing > 0 && html`<span>The history of ${plural(missing, 'partition')} cannot be read at present.</span>`;
  if (!bars.length) return gap && html`<p class="quiet">${gap}</p>`;

  const last = bars.length - 1;
  const endOf = bar => fromMs + (bar + 1) * barMs;
  const within = bar => Math.min(last, Math.max(0, bar));
  const chosen = before ? within(Math.ceil((before - fromMs) / barMs) - 1) : last;
  const pick = bar => onPick(bar === last ? '' : endOf(bar));
  const told = bar => `${plural(bars[bar], 'record')} up to ${second(endOf(bar))}`;
  const most = Math.max(...bars);
  // The minimum keeps a bar with a few records visible.
  const height = count => (count ? Math.max(0.03, count / most) : 0);

  function move(event) {
    const bar = { ArrowLeft: chosen - 1, ArrowRight: chosen + 1, Home: 0, End: last }[event.key];
    if (bar === undefined) return;
    event.preventDefault();
    pick(within(bar));
  }

  return html`
    <div class="volume">
      <div class="scale quiet">Peak: ${plural(most, 'record')} per ${inUnits('ms', `${barMs}`)?.replace(/^(about )?(1 )?/, '')}</div>
      <svg viewBox="0 0 ${bars.length} 1" preserveAspectRatio="none" tabindex="0" onKeyDown=${move}
        role="slider" aria-label="Records produced over time" aria-valuemin="0" aria-valuemax=${last}
        aria-valuenow=${chosen} aria-valuetext=${told(chosen)}>
        ${bars.map((count, bar) => html`
          <g class=${bar > chosen ? 'later' : ''} onClick=${() => pick(bar)}>
            <title>${told(bar)}</title>
            <rect class="column" x=${bar} width="1" height="1" />
            <rect x=${bar + 0.08} y=${1 - height(count)} width="0.84" height=${height(count)} />
          </g>`)}
      </svg>
      <div class="apart quiet"><span>${second(fromMs)}</span>${gap}<span>${second(endOf(last))}</span></div>
    </div>`;
}
