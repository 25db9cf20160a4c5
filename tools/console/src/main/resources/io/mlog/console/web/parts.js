// What several pages show.
import { DataSource, html, useContext, useEffect, Visitor } from './ui.js';
import { go, here, parameters } from './address.js';
import { Copy } from './copy.js';
import { duration, number } from './format.js';

/** The heading of the page and the title of its window, with the page's commands beside it. */
export function Title({ text, children }) {
  const { cluster } = useContext(Visitor);
  const title = [text, cluster?.name ?? cluster?.id, 'mlog'].filter(Boolean).join(' · ');
  useEffect(() => {
    document.title = title;
  }, [title]);
  return html`<div class="title"><h1>${text}</h1><div class="buttons">${children}</div></div>`;
}

/** The cluster's name, or else its ID, in a color that is derived from that text. */
export function ClusterName({ of: cluster }) {
  if (!cluster) return null;
  const text = cluster.name ?? cluster.id;
  const hue = [...text].reduce((hash, character) => ((hash + character.charCodeAt(0)) * 197) % 359, 0);
  const hint = cluster.name ? `Cluster ${text}, ID ${cluster.id}` : `Cluster ID ${text}. To name the cluster, change the setting cluster-name.`;
  return html`<span class="cluster" style=${{ '--hue': `${hue}` }} title=${hint}>${text}</span>`;
}

export const Problem = ({ of }) => of && html`<p class="finding problem" role="alert">${of.message}</p>`;

/** The reasons why a list may be incomplete. Such a list must not say that there is nothing. */
export const Gaps = ({ of: gaps }) => gaps.map(gap => html`<p class="finding warning">${gap}</p>`);

/** The `rows` that each broker reports of itself, by the function inside. `what` names them. */
export const Reported = ({ of: { rows, silent }, what, empty, children: show }) => html`
  <${Gaps} of=${silent.length ? [`${silent.join(', ')} did not respond, so some ${what} are unknown.`] : []} />
  ${rows.length ? show(rows) : silent.length === 0 && empty}`;

/** Shows an answer of `useAnswer` by the function inside. */
export const Answered = ({ answer: { data, source, problem }, children: show }) => html`
  <${Problem} of=${problem && data ? { message: `${problem.message}. The data below may be out of date.` } : problem} />
  ${data ? html`<${DataSource.Provider} value=${source}>${show(data)}<//>` : !problem && html`<p class="quiet loading">Loading…</p>`}`;

export const Field = ({ label, ...input }) =>
  html`<label><span>${label}</span><input autocomplete="off" autocapitalize="off" ...${input} /></label>`;

/** `options` maps each value to its label. */
export const Choice = ({ label, options, ...select }) => html`
  <label>
    <span>${label}</span>
    <select ...${select}>${Object.entries(options).sort(([a], [b]) => (b === '') - (a === '')).map(([value, text]) => html`
      <option key=${value} value=${value}>${text}</option>`)}
    </select>
  </label>`;

/** `tabs` maps the last part of each tab's path to its label. */
export const Tabs = ({ label, tabs, current, addressOf }) => html`
  <nav class="tabs" aria-label=${label}>${Object.entries(tabs).map(([tab, text]) => html`
    <a href=${addressOf(tab)} aria-current=${tab === current ? 'page' : undefined}>${text}</a>`)}
  </nav>`;

export const NameFilter = ({ label = 'Filter by name' }) => html`
  <div class="fields" role="search">
    <${Field} label=${label} type="search" value=${parameters().like ?? ''}
      onInput=${event => go(here({ like: event.target.value, skip: '' }), { replace: true })} />
  </div>`;

export const Shell = ({ children }) => html`
  <div class="command"><pre class="shell" tabindex="0">${children}</pre><${Copy} text=${[children].flat().join('')} label="Copy command" /></div>`;

export function Behind({ known = true, records, waitingMs }) {
  if (!known || !records) return html`<span class="quiet">${known ? 'none' : 'unknown'}</span>`;
  return html`<span class=${waitingMs > 60_000 ? 'late' : ''}>${waitingMs ? duration(waitingMs) : 'lagging'}</span>`;
}

/** The number of offsets from `from` up to `to`, without the `gaps` that restores have skipped. */
export const recordsBetween = (gaps, from, to) =>
  gaps.reduce((left, gap) => left - Math.max(0, Math.min(to, gap.to) - Math.max(from, gap.from)), Math.max(0, to - from));

/** A partition as a line from its start to its end, with a mark for each `{group, offset}`. */
export function Track({ start, end, gaps, readers }) {
  const all = recordsBetween(gaps, start, end);
  const share = offset => (all > 0 ? Math.min(1, recordsBetween(gaps, start, offset) / all) : 1);
  const x = offset => `${4 + 92 * share(offset)}%`;
  const told = reader => `${reader.group} at offset ${number(reader.offset)}`;
  return html`
    <svg class="track" role="img" aria-label=${readers.map(told).join(', ') || 'no committed offsets'}>
      <line x1="4%" x2="96%" y1="7" y2="7" />
      ${readers.map(reader => html`<circle cx=${x(reader.offset)} cy="7" r="5"><title>${told(reader)}</title></circle>`)}
    </svg>`;
}
