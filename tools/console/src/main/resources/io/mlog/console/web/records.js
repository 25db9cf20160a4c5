// The records of a topic, the newest first: the form of a search, its progress and what it has found.
import { html, useEffect, useLayoutEffect, useRef, useState } from './ui.js';
import { go, here, parameters } from './address.js';
import { useAnswer } from './api.js';
import { fromField, iso, number, plural, second, time, toField, zone } from './format.js';
import { Field, Problem, Shell } from './parts.js';
import { Preview, Record } from './record.js';
import { download, useSearch } from './search.js';
import { mlog } from './shell.js';
import { Volume } from './volume.js';

const TEXTS = ['key', 'text', 'field', 'header', 'partition'];
const TIMES = ['since', 'before'];
const RARE = ['hex', 'raw', 'header', 'partition', ...TIMES];

export function Records({ topic }) {
  const query = { ...parameters(), topic };
  const search = useSearch(query);
  return html`
    <${Volume} topic=${topic} before=${query.before} onPick=${before => go(here({ before, since: '', follow: '' }))} />
    <${SearchForm} query=${query} onAgain=${search.again} />
    <${Problem} of=${search.problem} />
    ${search.missed.length > 0 && html`<p class="finding warning">Not searched: ${search.missed.join('; ')}.</p>`}
    <div class="buttons progress">
      <span role="status" aria-live=${query.follow ? 'off' : 'polite'}>${progress(query, search)}</span>
      ${search.busy && !query.follow && html`<button onClick=${search.stop}>Stop</button>`}
      ${!search.busy && search.records.length > 0 && html`<${Download} query=${query} />`}
    </div>
    ${search.records.length > 0 && html`
      <div class="row heads wide" aria-hidden="true">
        <span>Timestamp</span><span>Partition@offset</span><span>Key</span><span>Value</span>
      </div>`}
    <div class="records" onKeyDown=${moveFocus}>${search.records.map(record => html`
      <${Row} key="${record.partition}@${record.offset}" topic=${topic} record=${record} />`)}
    </div>
    ${search.left !== 0 && !query.follow && html`
      <p><button aria-disabled=${search.busy} onClick=${search.more}>Search older records</button></p>`}`;
}

function progress(query, { records, passed, left, skipped, atMs, late, missed, busy, cursor }) {
  if (!cursor) return busy ? 'Searching…' : 'The search did not run.';
  if (query.follow) {
    const rest = skipped ? ` (${number(skipped)} skipped to keep up)` : '';
    return `Following: ${plural(passed + skipped, 'new record')}${rest}`;
  }
  if (passed + left === 0 && !missed.length) return query.since ? 'No records in this time range.' : 'No records yet.';
  const found = plural(records.length, 'match', 'matches');
  if (left === 0) return missed.length ? `Search incomplete: ${found}` : `Search complete: ${found} in ${plural(passed, 'offset')}`;
  const reach = late ? '; the remaining records were written after this time range' : atMs !== null && `, back to ${second(atMs)}`;
  return `${found} so far in ${number(passed)} of ${plural(passed + left, 'offset')}${reach || ''}`;
}

/** With the registry off, the console searches the stored bytes, and `--decode` would fail. */
function SearchCommand({ query: { topic, key, hex, raw, text: contains, field, header, partition, since, before } }) {
  const { data: registry, problem } = useAnswer('registry', {}, { once: true });
  const byKey = hex ? { 'key-hex': key?.replaceAll(' ', '') } : { key };
  const decode = !raw && registry?.enabled !== false;
  return (registry || problem) && html`
    <${Shell}>${mlog('search', { topic, ...byKey, contains, field, header, partition, since: iso(since), before: iso(before), decode })}<//>`;
}

function SearchForm({ query, onAgain }) {
  const form = useRef();
  // Showing the command starts the broker's schema registry, so it waits until it is visible.
  const [unfolded, setUnfolded] = useState(false);
  useLayoutEffect(() => {
    const fields = form.current.elements;
    for (const name of TEXTS) fields[name].value = query[name] ?? '';
    for (const name of TIMES) fields[name].value = toField(query[name]);
    for (const name of ['hex', 'raw']) fields[name].checked = Boolean(query[name]);
    form.current.querySelector('details').open ||= RARE.some(name => query[name]);
  }, [location.search, zone()]);

  function show(follow) {
    const typed = Object.fromEntries(new FormData(form.current));
    const times = TIMES.map(name => [name, follow ? '' : fromField(typed[name])]);
    const address = here({ hex: '', raw: '', ...typed, ...Object.fromEntries(times), follow: follow ? 1 : '' });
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
        <${Field} label="Key equals" name="key" />
        <${Field} label="Contains" name="text" />
        <${Field} label="JSON field" name="field" placeholder="ship.city=Lyon" />
        <div class="buttons">
          <button class="primary">Search</button>
          <button type="button" onClick=${() => show(!query.follow)}>${query.follow ? 'Stop following' : 'Follow'}</button>
        </div>
      </div>
      <details onToggle=${event => setUnfolded(event.target.open)}>
        <summary>More filters: header, time, partition, binary key, raw bytes</summary>
        <div class="fields">
          <${Field} label="Header" name="header" placeholder="name=value" />
          <${Field} label="Since" name="since" type="datetime-local" step="any" />
          <${Field} label="Before" name="before" type="datetime-local" step="any" />
          <${Field} label="Partition" name="partition" type="number" min="0" placeholder="all" />
        </div>
        <label class="check"><input type="checkbox" name="hex" /> Hexadecimal key</label>
        <label class="check"><input type="checkbox" name="raw" /> Match and show raw bytes, without decoding</label>
        ${unfolded && html`<${SearchCommand} query=${query} />`}
      </details>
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
  const rows = [...event.currentTarget.querySelectorAll('summary')];
  const by = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  if (!by || !rows.includes(event.target)) return;
  event.preventDefault();
  rows[rows.indexOf(event.target) + by]?.focus();
}

function Row({ topic, record: { partition, offset, timestampMs, key, value, decoded } }) {
  const [open, setOpen] = useState(false);
  return html`
    <details onToggle=${event => setOpen(event.currentTarget.open)}>
      <summary class="row">
        <span class="quiet">${time(timestampMs)}</span>
        <span class="quiet">${partition}@${offset}</span>
        <span><${Preview} of=${key} decoded=${decoded.key} /></span>
        <span><${Preview} of=${value} decoded=${decoded.value} /></span>
      </summary>
      ${open && html`<${Record} topic=${topic} partition=${partition} offset=${offset} />`}
    </details>`;
}
