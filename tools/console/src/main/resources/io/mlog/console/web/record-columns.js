// Offers the fields of one record as columns of the record list.
import { html, useMemo } from './ui.js';
import { useAnswer } from './api.js';
import { isJson } from './format.js';
import { Answered } from './parts.js';
import { brokerFormats, readable } from './record-formats.js';

/** As `Search.MAX_COLUMNS`. */
const MAX_COLUMNS = 12;
const MAX_OFFERED = 60;
const MAX_DEPTH = 10;

export const columnsOf = (text = '') => text.split(',').map(name => name.trim()).filter(Boolean);

function leafPaths(node, path, depth = 0) {
  if (!node || typeof node !== 'object' || depth === MAX_DEPTH) return [path];
  return Object.entries(node).slice(0, MAX_OFFERED)
    .flatMap(([name, child]) => leafPaths(child, Array.isArray(node) ? path : `${path}.${name}`, depth + 1));
}

function fieldsOf(record) {
  const paths = part => {
    const text = readable(record[part], record.decoded[part])?.text;
    return isJson(text) ? leafPaths(JSON.parse(text), part).filter(path => path !== part) : [];
  };
  // The prefix stays where the broker would otherwise read another part of the record.
  const inValue = paths('value').map(path => path.replace(/^value\.(?!(key|value|header|\$|)(\.|$))/i, ''));
  const names = [...inValue, ...paths('key'), ...record.headers.map(header => `header.${header.key}`)];
  return [...new Set(names)].filter(name => name.length <= 200 && columnsOf(name)[0] === name).slice(0, MAX_OFFERED);
}

export function ColumnChoice({ query, sample: { partition, offset }, onChange }) {
  const answer = useAnswer('record', { topic: query.topic, partition, offset, raw: query.raw, ...brokerFormats(query) }, { once: true });
  const fields = useMemo(() => answer.data && fieldsOf(answer.data), [answer.data]);
  const chosen = columnsOf(query.columns);
  const toggle = name => onChange(chosen.includes(name) ? chosen.filter(each => each !== name) : [...chosen, name]);
  return html`
    <${Answered} answer=${answer}>${() => fields.length > 0 && html`
      <fieldset>
        <legend>Fields of record ${partition}@${offset}</legend>
        ${fields.map(name => html`
          <label class="check" key=${name}>
            <input type="checkbox" checked=${chosen.includes(name)} onChange=${() => toggle(name)}
              disabled=${chosen.length >= MAX_COLUMNS && !chosen.includes(name)} /> ${name}
          </label>`)}
      </fieldset>`}
    <//>`;
}
