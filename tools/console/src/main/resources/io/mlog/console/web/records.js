// The records of a topic: the form of a search, its progress and what it has found.
import { html, useEffect, useLayoutEffect, useRef, useState } from './ui.js';
import { go, here, parameters } from './address.js';
import { useAnswer } from './api.js';
import { fromField, iso, number, plural, second, time, toField, zone } from './format.js';
import { isHistory, Latest } from './latest.js';
import { Choice, Field, Problem, Shell } from './parts.js';
import { Preview, Record } from './record.js';
import { ColumnChoice } from './record-columns.js';
import { brokerFormats, FORMATS } from './record-formats.js';
import { download, useSearch } from './search.js';
import { mlog } from './shell.js';
import { Volume } from './volume.js';

const TEXTS = ['key', 'text', 'field', 'header', 'partition', 'offset', 'oldest', 'where', 'columns', 'keyFormat', 'valueFormat'];
const TIMES = ['since', 'before', 'at'];
const RARE = ['hex', 'raw', 'field', 'header', 'since', 'before'];
const FILTERS = ['key', 'text', 'where', 'field', 'partition', 'offset', 'at', 'header', 'since', 'before'];

/** The search that a URL describes. The time `at` which it starts is one end of its time range. */
function searchOf({ at, ...query }) {
  if (query.keyFormat === 'hex') query.hex = 1;
  if (query.follow) return { ...query, oldest: '', offset: '' };
  if (!at) return query;
  return query.oldest
    ? { ...query, since: Math.max(at, query.since ?? 0) }
    : { ...query, before: Math.min(Number(at) + 1, query.before ?? Infinity) };
}

/** The histogram costs 60 lookups in each partition. */
const MAX_CHARTED_PARTITIONS = 32;

export function Records({ topic, summary, held }) {
  const [charted, setCharted] = useState(summary.partitions <= MAX_CHARTED_PARTITIONS);
  const pick = before => go(here({ before, since: '', at: '', offset: '', oldest: '', follow: '' }));
  const query = searchOf({ ...parameters(), topic });
  const search = useSearch(query);
  return html`
    ${charted
      ? html`<${Volume} topic=${topic} before=${query.before} onPick=${pick} />`
      : html`<p><button onClick=${() => setCharted(true)}>Show histogram</button></p>`}
    <${SearchForm} query=${query} records=${search.records} onAgain=${search.again} />
    ${isHistory(query, search.records) && html`<${Latest} key=${location.search + search.records[0]?.offset} query=${query} />`}
    <${Problem} of=${search.problem} />
    ${search.missed.length > 0 && html`<p class="finding warning">Not searched: ${search.missed.join('; ')}.</p>`}
    <div class="buttons progress">
      <span role="status" aria-live=${query.follow ? 'off' : 'polite'}>${progress(query, search, held)}</span>
      ${search.busy && !query.follow && html`<button onClick=${search.stop}>Stop</button>`}
      ${!search.busy && search.records.length > 0 && html`<${Download} query=${query} />`}
    </div>
    <div class="record-list">
      ${search.records.length > 0 && html`
        <div class="row heads wide" aria-hidden="true">
          <span>Timestamp</span><span>Partition@offset</span><span>Key</span>
          ${(search.columns.length ? search.columns : ['Value']).map(name => html`<span title=${name}>${name}</span>`)}
        </div>`}
      <div class="records" onKeyDown=${moveFocus}>${search.records.map(record => html`
        <${Row} key="${record.partition}@${record.offset}" query=${query} columns=${search.columns} record=${record} />`)}
      </div>
    </div>
    ${search.left !== 0 && !query.follow && html`
      <p><button aria-disabled=${search.busy} onClick=${search.more}>Search ${query.oldest ? 'newer' : 'older'} records</button></p>`}`;
}

/** A search ends at an open transaction, by which the topic is `held`. */
function progress(query, { records, passed, left, skipped, atMs, late, missed, busy, cursor }, held) {
  if (!cursor) return busy ? 'Searching…' : 'The search did not run.';
  if (query.follow) {
    const rest = skipped ? ` (${number(skipped)} skipped to keep up)` : '';
    return `Following: ${plural(passed + skipped, 'new record')}${rest}`;
  }
  const filtered = FILTERS.some(name => query[name]);
  if (held && passed + left === 0 && !missed.length) return 'No records before the open transaction.';
  if (passed + left === 0 && !missed.length) return filtered ? 'No records in this range.' : 'No records yet.';
  // Offsets are not shown as a second count: they include markers, aborted records and those that compaction has removed.
  const found = filtered ? plural(records.length, 'match', 'matches') : plural(records.length, 'record');
  if (held && left === 0 && !missed.length) return `${found} before the open transaction`;
  if (left === 0) return missed.length ? `Search incomplete: ${found}` : `${filtered ? 'Search complete' : 'Whole topic'}: ${found}`;
  const reach = late ? '; the remaining records were written after this time range' : atMs !== null && `, ${query.oldest ? 'up' : 'back'} to ${second(atMs)}`;
  return `${found} so far${reach || ''}${filtered ? ` (${Math.floor((100 * passed) / (passed + left))} % searched)` : ''}`;
}

/** With the registry off, the console searches the stored bytes, and `--decode` would fail. */
function SearchCommand({ query }) {
  const { topic, key, hex, raw, text: contains, where, field, header, partition, offset, oldest, since, before, columns } = query;
  const { keyFormat, valueFormat } = brokerFormats(query);
  const view = { 'key-format': keyFormat, 'value-format': valueFormat, columns };
  const { data: registry, problem } = useAnswer('registry', {}, { once: true });
  const byKey = hex ? { 'key-hex': key?.replaceAll(' ', '') } : { key };
  const decode = !raw && registry?.enabled !== false;
  return (registry || problem) && html`
    <${Shell}>${mlog('search', { topic, ...byKey, contains, where: where?.trim(), field, header, partition, offset, 'oldest-first': Boolean(oldest), since: iso(since), before: iso(before), ...view, decode })}<//>`;
}

/** The fields of the search form that choose what the list shows. */
function ViewFields({ query, records, onChange }) {
  const [open, setOpen] = useState(false);
  // The sample stays while the fields are open, although every choice starts the search again.
  const sample = useRef();
  sample.current = open ? sample.current ?? records.find(record => record.value) : undefined;
  return html`
    <details onToggle=${event => setOpen(event.target.open)}>
      <summary>Columns and formats</summary>
      <div class="fields">
        <${Field} label="Columns" name="columns" placeholder="total, ship.city, header.trace" />
        <${Choice} label="Key format" name="keyFormat" options=${FORMATS} onChange=${() => onChange()} />
        <${Choice} label="Value format" name="valueFormat" options=${FORMATS} onChange=${() => onChange()} />
      </div>
      ${sample.current && html`
        <${ColumnChoice} query=${query} sample=${sample.current} onChange=${names => onChange({ columns: names.join(',') })} />`}
    </details>`;
}

function SearchForm({ query, records, onAgain }) {
  const form = useRef();
  // Showing the command starts the broker's schema registry, so it waits until it is visible.
  const [unfolded, setUnfolded] = useState(false);
  useLayoutEffect(() => {
    const fields = form.current.elements;
    const typed = parameters();
    for (const name of TEXTS) fields[name].value = typed[name] ?? '';
    for (const name of TIMES) fields[name].value = toField(typed[name]);
    for (const name of ['hex', 'raw']) fields[name].checked = Boolean(typed[name]);
    form.current.querySelector('details').open ||= RARE.some(name => typed[name]);
  }, [location.search, zone()]);

  function show(follow, changes) {
    const typed = Object.fromEntries(new FormData(form.current));
    const times = TIMES.map(name => [name, follow ? '' : fromField(typed[name])]);
    const address = here({ hex: '', raw: '', ...typed, ...changes, ...Object.fromEntries(times), follow: follow ? 1 : '' });
    if (address === here()) onAgain();
    else go(address);
  }

  function submit(event) {
    event.preventDefault();
    show(false);
  }

  return html`
    <form ref=${form} role="search" onSubmit=${submit}>
      <div class="fields">
        <${Field} label="Key equals" name="key" placeholder=${query.hex ? 'hexadecimal' : ''} />
        <${Field} label="Contains" name="text" />
        <${Field} label="Where" name="where" spellcheck=${false} placeholder="total > 100 and not ship.city = Lyon" />
        <div class="buttons">
          <button class="primary">Search</button>
          <button type="button" onClick=${() => show(!query.follow)}>${query.follow ? 'Stop following' : 'Follow'}</button>
        </div>
      </div>
      <div class="fields">
        <${Choice} label="Order" name="oldest" options=${{ '': 'Newest first', 1: 'Oldest first' }} onChange=${() => show(false)} />
        <${Field} label="Partition" name="partition" type="number" min="0" placeholder="all" />
        <${Field} label="Start at offset" name="offset" type="number" min="0" />
        <${Field} label="Start at time" name="at" type="datetime-local" step="any" />
      </div>
      <details onToggle=${event => setUnfolded(event.target.open)}>
        <summary>More filters: JSON field, header, time range, binary key, raw bytes</summary>
        <div class="fields">
          <${Field} label="JSON field" name="field" placeholder="ship.city=Lyon" />
          <${Field} label="Header" name="header" placeholder="name=value" />
          <${Field} label="Since" name="since" type="datetime-local" step="any" />
          <${Field} label="Before" name="before" type="datetime-local" step="any" />
        </div>
        <label class="check"><input type="checkbox" name="hex" /> Hexadecimal key</label>
        <label class="check"><input type="checkbox" name="raw" /> Match and show raw bytes, without decoding</label>
        ${unfolded && html`<${SearchCommand} query=${query} />`}
      </details>
      <${ViewFields} query=${query} records=${records} onChange=${changes => show(query.follow, changes)} />
    </form>`;
}

function Download({ query }) {
  const [{ running, said }, setState] = useState({});
  useEffect(() => () => running?.abort(), [running]);

  async function begin() {
    const stop = new AbortController();
    setState({ running: stop });
    try {
      const { count, all } = await download(query, stop.signal);
      setState({ said: `${plural(count, 'record')} downloaded${all ? '' : '. There may be more matches. Use mlog search to get them all.'}` });
    } catch (problem) {
      setState({ said: stop.signal.aborted ? '' : problem.message });
    }
  }

  return html`
    <button onClick=${running ? () => running.abort() : begin}>${running ? 'Cancel download' : 'Download matches'}</button>
    <span aria-live="polite">${said}</span>`;
}

function moveFocus(event) {
  const rows = [...event.currentTarget.querySelectorAll('summary.row')];
  const by = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  if (!by || !rows.includes(event.target)) return;
  event.preventDefault();
  rows[rows.indexOf(event.target) + by]?.focus();
}

function Row({ query: { topic, keyFormat, valueFormat }, columns, record: { partition, offset, timestampMs, key, value, decoded, cells } }) {
  const [open, setOpen] = useState(false);
  return html`
    <details onToggle=${event => setOpen(event.currentTarget.open)}>
      <summary class="row">
        <span class="quiet">${time(timestampMs)}</span>
        <span class="quiet">${partition}@${offset}</span>
        <span><${Preview} of=${key} decoded=${decoded.key} format=${keyFormat} /></span>
        ${columns.length === 0 && html`<span><${Preview} of=${value} decoded=${decoded.value} format=${valueFormat} /></span>`}
        ${columns.map((name, at) => html`
          <span data-column=${name} title=${cells[at]} class=${cells[at] ? '' : 'quiet'}>${cells[at] || '–'}</span>`)}
      </summary>
      ${open && html`<${Record} topic=${topic} partition=${partition} offset=${offset} />`}
    </details>`;
}
