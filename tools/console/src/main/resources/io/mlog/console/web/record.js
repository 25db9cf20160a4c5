// One record. What it holds is only ever shown as text.
import { html, useState } from './ui.js';
import { keyUrl, parameters, recordUrl, schemaUrl, url } from './address.js';
import { useAnswer } from './api.js';
import { Copy } from './copy.js';
import { DeadLetterUses } from './dead-letters.js';
import { Action } from './dialog.js';
import { bytes, hex, hexDump, indented, isJson, number, time } from './format.js';
import { highlighted, JsonTree } from './json-tree.js';
import { Answered } from './parts.js';
import { brokerFormats, readable } from './record-formats.js';
import { DeleteRecords } from './topic-dialogs.js';
import { WriteRecord } from './write.js';

// A browser is slow with more, and nobody reads it.
const SHOWN_CHARS = 20_000;
const SHOWN_BYTES = 2048;
const PREVIEW_CHARS = 1000;
/** JSON with more lines is folded. */
const UNFOLDED_LINES = 40;
const SHOWN_HEADERS = 100;
/** A longer key might not fit into a URL. */
const LINKED_KEY_BYTES = 1000;
/** The broker sends no more of a value than this. */
const WHOLE_BYTES = 1 << 20;

/** The parameters of the URL that say how a record is decoded. */
function view() {
  const { keyFormat, valueFormat, raw } = parameters();
  return { keyFormat, valueFormat, raw };
}

export function Preview({ of: stored, decoded, format }) {
  const data = readable(stored, decoded, format);
  if (data === stored && !data?.size) return html`<i class="quiet">${data ? 'empty' : 'null'}</i>`;
  const text = data.text ?? hex(atob(data.base64).slice(0, PREVIEW_CHARS));
  const shown = text.length > PREVIEW_CHARS ? `${text.slice(0, PREVIEW_CHARS)}…` : text;
  return html`${data.base64 && html`<i class="quiet">hex </i>`}${/^\s*(\[\s*)?\{\s*"/.test(shown) ? highlighted(shown) : shown}`;
}

function Value({ of: stored, decoded, raw, onRaw }) {
  const value = readable(stored, raw ? null : decoded.value, view().valueFormat);
  if (!value) return html`<p>The value is null. In a compacted topic, this record is a tombstone that deletes its key.</p>`;
  const cut = value.base64 ? value.size > SHOWN_BYTES : value.text.length > SHOWN_CHARS;
  const text = value.base64 ? hexDump(atob(value.base64).slice(0, SHOWN_BYTES)) : value.text.slice(0, SHOWN_CHARS);
  const neat = indented(text);
  const json = !value.base64 && isJson(value.text);
  const complete = value.size === undefined ? !decoded.value.cut : value.size <= WHOLE_BYTES;
  const folded = !raw && !value.base64 && (cut || neat.split('\n').length > UNFOLDED_LINES) && /^\s*[{[]/.test(text) && json;
  const formats = neat !== text || (cut && json);
  const isDecoded = Boolean(decoded.key?.json ?? decoded.value?.json);
  const rest = value.size ? `Download the value to get all ${bytes(value.size)}.` : 'Use mlog consume --decode to get all of the JSON.';
  const [toRaw, fromRaw] = isDecoded ? ['Show raw bytes', 'Show decoded'] : ['Show raw', 'Show formatted'];
  return html`
    <div>
      ${folded ? html`<${JsonTree} json=${value.text} />` : html`<pre class="value" tabindex="0">${json && !raw ? highlighted(neat) : text}</pre>`}
      ${cut && !folded && html`<p class="quiet">Only the beginning is shown. ${rest}</p>`}
      <div class="buttons">
        ${value.text && complete && html`<${Copy} text=${value.text} label=${json ? 'Copy JSON' : 'Copy text'} />`}
        ${(isDecoded || formats) && html`<button onClick=${() => onRaw(!raw)}>${raw ? fromRaw : toRaw}</button>`}
      </div>
    </div>`;
}

const SchemaFact = ({ label, of: part }) => part && (part.schemaId !== null || part.problem) && html`
  <dt>${label}</dt>
  <dd>
    ${part.schemaId !== null && html`<a href=${schemaUrl(part.schemaId)}>ID ${part.schemaId}</a>`}
    ${part.problem && html`<div class="late">Not decoded: ${part.problem}</div>`}
  </dd>`;

const Facts = ({ record, raw }) => html`
  <dl>
    <dt>Location</dt><dd>partition ${record.partition}, offset ${record.offset}</dd>
    <dt>Timestamp</dt><dd>${time(record.timestampMs)}</dd>
    <dt>Key</dt><dd><${Preview} of=${record.key} decoded=${raw ? null : record.decoded.key} format=${view().keyFormat} /></dd>
    <${SchemaFact} label=${view().keyFormat ? 'Key format' : 'Key schema'} of=${record.decoded.key} />
    <${SchemaFact} label=${view().valueFormat ? 'Format' : 'Schema'} of=${record.decoded.value} />
    ${record.headers.slice(0, SHOWN_HEADERS).map(header => html`
      <dt>Header</dt><dd>${header.key.slice(0, PREVIEW_CHARS)}=<${Preview} of=${header.value} /></dd>`)}
    ${record.headers.length > SHOWN_HEADERS && html`<dt>Headers</dt><dd>${number(record.headers.length)} in total</dd>`}
  </dl>`;

const asSearched = key => (key.base64 ? { key: hex(atob(key.base64)).replaceAll(' ', ''), hex: 1 } : { key: key.text });

function Uses({ topic, record }) {
  const { partition, offset, key, value, headers } = record;
  const whole = (value?.size ?? 0) <= WHOLE_BYTES && headers.length <= SHOWN_HEADERS;
  return html`
    <div class="buttons">
      ${whole && html`<${Action} label="Edit and resend…" needs=${['PRODUCE', topic]} dialog=${WriteRecord} topic=${topic} record=${record} />`}
      ${offset > 0 && html`<${Action} label="Delete earlier records…" needs=${['DELETE_RECORDS', topic]} dialog=${DeleteRecords} topic=${topic} partition=${partition} offset=${offset} />`}
      <${DeadLetterUses} topic=${topic} record=${record} />
      <a href=${recordUrl(topic, record, view())}>Permalink</a>
      ${key?.size > 0 && key.size <= LINKED_KEY_BYTES && html`<a href=${keyUrl(topic, asSearched(key))}>History of this key</a>`}
      ${value && html`
        <a href=${url('/api/value', { topic, partition, offset })}
          download="${topic}-${partition}-${offset}.bin">Download value (${bytes(value.size)})</a>`}
    </div>`;
}

export function Record({ topic, partition, offset }) {
  const [raw, setRaw] = useState(Boolean(parameters().raw));
  return html`
    <${Answered} answer=${useAnswer('record', { topic, partition, offset, ...brokerFormats(view()) }, { once: true })}>${record => html`
      ${record.offset !== Number(offset) && html`
        <p class="finding note">There is no committed record at offset ${offset}. The next committed record is shown.</p>`}
      ${record.decoded.problem && html`<p class="finding warning">Not decoded: ${record.decoded.problem}</p>`}
      <div class="record">
        <div><${Facts} record=${record} raw=${raw} /><${Uses} topic=${topic} record=${record} /></div>
        <${Value} of=${record.value} decoded=${record.decoded} raw=${raw} onRaw=${setRaw} />
      </div>`}
    <//>`;
}

export function RecordPage({ topic }) {
  const { partition, offset } = parameters();
  return html`<${Record} key=${location.search} topic=${topic} partition=${partition} offset=${offset} />`;
}
