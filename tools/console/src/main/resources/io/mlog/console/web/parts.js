// What several pages show.
import { html, useEffect } from './ui.js';
import { go, groupUrl, here, parameters, topicUrl, url } from './address.js';
import { duration, number } from './format.js';

const PAGE_ROWS = 200;

/** The heading of the page and the title of its window, with the page's commands beside it. */
export function Title({ text, children }) {
  useEffect(() => {
    document.title = `${text} · mlog`;
  }, [text]);
  return html`<div class="title"><h1>${text}</h1><div class="buttons">${children}</div></div>`;
}

export const Problem = ({ of }) => of && html`<p class="finding problem" role="alert">${of.message}</p>`;

/** Shows an answer of `useAnswer` by the function inside. */
export const Answered = ({ answer: { data, problem }, children: show }) => html`
  <${Problem} of=${problem && data ? { message: `${problem.message}. The data below may be out of date.` } : problem} />
  ${data ? show(data) : !problem && html`<p class="quiet loading">Loading…</p>`}`;

/** Columns are `[heading, cell of a row, classes]`: "number" aligns, "wide" is left out on a phone. */
export const Table = ({ label, columns, rows, id }) => html`
  <table aria-label=${label}>
    <thead><tr>${columns.map(([heading, , kind]) => html`<th scope="col" class=${kind}>${heading}</th>`)}</tr></thead>
    <tbody>${rows.map(row => html`
      <tr key=${id?.(row)}>${columns.map(([, cell, kind]) => html`<td class=${kind}>${cell(row)}</td>`)}</tr>`)}
    </tbody>
  </table>`;

/** A table with a heading; nothing if it has no rows. */
export const Section = ({ label, ...table }) => table.rows.length > 0 && html`<h2>${label}</h2><${Table} label=${label} ...${table} />`;

export function Paging({ of: { all, rows } }) {
  const skip = Number(parameters().skip ?? 0);
  return rows.length < all && html`
    <p class="buttons">
      <span class="quiet">${number(skip + 1)} to ${number(skip + rows.length)} of ${number(all)}</span>
      ${skip > 0 && html`<a href=${here({ skip: Math.max(0, skip - PAGE_ROWS) })}>Previous</a>`}
      ${skip + rows.length < all && html`<a href=${here({ skip: skip + PAGE_ROWS })}>Next</a>`}
    </p>`;
}

export const Field = ({ label, ...input }) =>
  html`<label><span>${label}</span><input autocomplete="off" autocapitalize="off" ...${input} /></label>`;

export const NameFilter = () => html`
  <div class="fields" role="search">
    <${Field} label="Filter by name" type="search" value=${parameters().like ?? ''}
      onInput=${event => go(here({ like: event.target.value, skip: '' }), { replace: true })} />
  </div>`;

export const Shell = ({ children }) => html`<pre class="shell" tabindex="0">${children}</pre>`;

/** Findings, with a link each unless it is about the page's `own` kind of thing. */
export function Findings({ of, own }) {
  const link = ({ about, name }) => ({ topic: topicUrl(name), group: groupUrl(name) })[about] ?? url('/brokers');
  return of.map(finding => html`
    <p class="finding ${finding.level}">
      <span>${finding.sentence}</span>
      ${finding.about !== own && html`<a href=${link(finding)}>View ${finding.about}</a>`}
    </p>`);
}

export function Behind({ known = true, records, waitingMs }) {
  if (!known || !records) return html`<span class="quiet">${known ? 'none' : 'unknown'}</span>`;
  return html`<span class=${waitingMs > 60_000 ? 'late' : ''}>${waitingMs ? duration(waitingMs) : 'lagging'}</span>`;
}

/** A partition as a line from its start to its end, with a mark for each `{group, offset}`. */
export function Track({ start, end, readers }) {
  const share = offset => (end > start ? Math.min(1, Math.max(0, (offset - start) / (end - start))) : 1);
  const x = offset => `${4 + 92 * share(offset)}%`;
  const told = reader => `${reader.group} at offset ${number(reader.offset)}`;
  return html`
    <svg class="track" role="img" aria-label=${readers.map(told).join(', ') || 'no committed offsets'}>
      <line x1="4%" x2="96%" y1="7" y2="7" />
      ${readers.map(reader => html`<circle cx=${x(reader.offset)} cy="7" r="5"><title>${told(reader)}</title></circle>`)}
    </svg>`;
}
