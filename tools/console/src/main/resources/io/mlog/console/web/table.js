// Tables that sort by column, and the pages of a long list.
import { DataSource, html, useContext, useRef, useState } from './ui.js';
import { go, here, parameters } from './address.js';
import { number } from './format.js';
import { Gaps } from './parts.js';

const PAGE_ROWS = 100;
const COLLATOR = new Intl.Collator('en', { numeric: true });

function textOf(node) {
  if (Array.isArray(node)) return node.map(textOf).join('');
  return node?.props ? textOf(node.props.children) : String(node || (node === 0 ? 0 : ''));
}

/** The value by which a column sorts: a function of the row, a path in the row, or else the cell's text. */
function sortValue([, cell, , key], row) {
  if (typeof key === 'function') return key(row);
  return key ? key.split('.').reduce((part, name) => part?.[name], row) : textOf(cell(row)).replaceAll(',', '');
}

const compare = (a, b) => (typeof a === 'string' && typeof b === 'string' ? COLLATOR.compare(a, b) : (a ?? -1) - (b ?? -1));

function sorted(rows, column, descending) {
  const sign = descending ? -1 : 1;
  return rows.map(row => [sortValue(column, row), row]).sort(([a], [b]) => sign * compare(a, b)).map(([, row]) => row);
}

/** The sorted column, with a minus sign if it descends. The broker sorts a `paged` table, whose order is in the URL. */
function useSort(paged) {
  const [sort, setSort] = useState('');
  return paged ? [parameters().sort ?? '', next => go(here({ sort: next, skip: '' }), { replace: true })] : [sort, setSort];
}

/** A refresh does not reorder the rows while the pointer is over them. Another sort order, filter or page does. */
function useHeldOrder(rows, id, sort) {
  // The broker's rows arrive later than the change of the sort order or filter that requested them.
  const view = `${useContext(DataSource)} ${sort}`;
  const held = useRef();
  const hold = order => { held.current = { view, places: new Map(order.map((row, at) => [id(row), at])) }; };
  if (held.current && held.current.view !== view) hold(rows);
  const place = row => held.current.places.get(id(row)) ?? held.current.places.size;
  const shown = held.current ? rows.toSorted((a, b) => place(a) - place(b)) : rows;
  return [shown, id && {
    onPointerEnter: ({ pointerType }) => { if (pointerType === 'mouse') hold(shown); },
    onPointerLeave: () => { held.current = undefined; },
  }];
}

function Heading({ column: [heading, , kind = ''], name, sort, onSort }) {
  const direction = { [name]: 'ascending', [`-${name}`]: 'descending' }[sort];
  // The largest numbers are usually the interesting ones.
  const descends = direction ? direction === 'ascending' : kind.includes('number');
  const label = html`<span class=${kind.includes('actions') ? 'unseen' : ''}>${heading}</span>`;
  return html`
    <th scope="col" class=${kind} aria-sort=${name ? direction : undefined}>
      ${name ? html`<button type="button" onClick=${() => onSort(descends ? `-${name}` : name)}>${label}</button>` : label}
    </th>`;
}

/**
 * Columns are `[heading, cell of a row, classes, sort key]`. Of the classes, "number" aligns, "wide" is left out on a phone,
 * "wrapped" lets the heading wrap, and "actions" holds buttons. The sort key is false for a column that does not sort; a `paged` table needs the broker's key.
 */
export function Table({ label, columns, rows, id, paged }) {
  const [sort, setSort] = useSort(paged);
  const nameOf = ([heading, , kind, key]) => {
    if (key === false || kind?.includes('actions')) return undefined;
    return paged ? typeof key === 'string' && key : heading;
  };
  const column = !paged && columns.find(each => nameOf(each) === sort.replace(/^-/, ''));
  const [shown, holding] = useHeldOrder(column ? sorted(rows, column, sort.startsWith('-')) : rows, id, sort);
  return html`
    <table aria-label=${label}>
      <thead><tr>${columns.map(each => html`<${Heading} column=${each} name=${nameOf(each)} sort=${sort} onSort=${setSort} />`)}</tr></thead>
      <tbody ...${holding}>${shown.map(row => html`
        <tr key=${id?.(row)}>${columns.map(([, cell, kind]) => html`<td class=${kind}>${cell(row)}</td>`)}</tr>`)}
      </tbody>
    </table>`;
}

/** A table with a heading; nothing if it has no rows. */
export const Section = ({ label, ...table }) => table.rows.length > 0 && html`<h2>${label}</h2><${Table} label=${label} ...${table} />`;

export function Paging({ of: { all, rows, skip } }) {
  return rows.length < all && html`
    <p class="buttons">
      <span class="quiet">${number(skip + 1)} to ${number(skip + rows.length)} of ${number(all)}</span>
      ${skip > 0 && html`<a href=${here({ skip: Math.max(0, skip - PAGE_ROWS) })}>Previous</a>`}
      ${skip + rows.length < all && html`<a href=${here({ skip: skip + PAGE_ROWS })}>Next</a>`}
    </p>`;
}

/** One page of a list that the broker sorts, or `empty` if the list has neither rows nor `gaps`. */
export const PagedTable = ({ of: list, gaps = [], empty, ...table }) => html`
  <${Gaps} of=${gaps} />
  ${list.all === 0 ? gaps.length === 0 && empty : html`
    <${Table} paged rows=${list.rows} ...${table} />
    <${Paging} of=${list} />`}`;
