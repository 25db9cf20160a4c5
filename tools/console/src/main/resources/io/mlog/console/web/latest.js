// The latest record of a key, above the key's history. Only a topic with a key index has this view.
import { html } from './ui.js';
import { useAnswer } from './api.js';
import { Problem } from './parts.js';
import { Record } from './record.js';

const OTHER_FILTERS = ['text', 'where', 'field', 'header', 'offset', 'since', 'before', 'follow'];

/** Whether a search lists the whole history of a key, and the key is given as it is stored. */
export const isHistory = (query, records) =>
  Boolean(query.key) && !OTHER_FILTERS.some(name => query[name]) && Boolean(query.hex || !records[0]?.decoded.key);

export function Latest({ query: { topic, key, hex, partition } }) {
  const { data, problem } = useAnswer('latest', { topic, key, hex, partition }, { once: true });
  if (!problem && !data?.indexed) return null;
  return html`
    <h2>Latest record</h2>
    <${Problem} of=${problem} />
    ${data && (data.offset === null
      ? html`<p>This key has no value. It was deleted, or has no record.</p>`
      : html`<${Record} topic=${topic} partition=${data.partition} offset=${data.offset} />`)}
    <h2>History</h2>`;
}
