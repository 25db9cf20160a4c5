// Highlighted JSON, and large JSON as a tree that is unfolded on demand. Tokens are kept as text, so long numbers keep their digits.
import { html, useMemo, useState } from './ui.js';
import { number, plural } from './format.js';

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]|[^\s{}[\],:"]+/g;
const PAGE = 100;
const SHOWN_CHARS = 2000;

/** A string with the colon that makes it a name, a number, or a keyword. A string may be truncated. */
const COLORED = /("[^"\\]*(?:\\.[^"\\]*)*"?:?|-?\d[\d.eE+-]*|true|false|null)/;

function colorOf(token) {
  if (!token.startsWith('"')) return 'json-literal';
  return token.endsWith('":') ? 'json-name' : 'json-string';
}

/** JSON, or its beginning, as colored text. */
export const highlighted = json => json.split(COLORED).map((piece, at) => (at % 2 ? html`<span class=${colorOf(piece)}>${piece}</span>` : piece));

/** The text must be valid JSON. A node is `{key, text}`, or `{key, text, children}` for an object or array. */
function parse(json) {
  const open = [{ text: '[', children: [] }];
  let key;
  for (const [text] of json.matchAll(TOKEN)) {
    if (text === '}' || text === ']') {
      open.pop();
    } else if (open.at(-1).text === '{' && key === undefined) {
      key = text;
    } else {
      const node = { key, text, children: text === '{' || text === '[' ? [] : undefined };
      open.at(-1).children.push(node);
      if (node.children) open.push(node);
      key = undefined;
    }
  }
  return open[0].children[0];
}

function Leaf({ label, text }) {
  const [whole, setWhole] = useState(false);
  const cut = !whole && text.length > SHOWN_CHARS;
  return html`
    <div>
      ${label}${highlighted(cut ? `${text.slice(0, SHOWN_CHARS)}… ` : text)}
      ${cut && html`<button onClick=${() => setWhole(true)}>Show all ${number(text.length)} characters</button>`}
    </div>`;
}

function Branch({ label, node: { text, children }, unfolded }) {
  const [open, setOpen] = useState(unfolded);
  const [shown, setShown] = useState(PAGE);
  const summary = text === '{' ? `{ ${plural(children.length, 'field')} }` : `[ ${plural(children.length, 'item')} ]`;
  return html`
    <details open=${open} onToggle=${event => setOpen(event.currentTarget.open)}>
      <summary>${label}<span class="quiet">${summary}</span></summary>
      ${open && children.slice(0, shown).map((child, at) => html`<${Node} node=${child} label=${child.key ? highlighted(`${child.key}: `) : `${at}: `} />`)}
      ${open && shown < children.length && html`
        <div><button onClick=${() => setShown(shown + PAGE)}>Show ${Math.min(PAGE, children.length - shown)} more</button></div>`}
    </details>`;
}

function Node({ node, ...rest }) {
  if (node.children?.length) return html`<${Branch} node=${node} ...${rest} />`;
  return html`<${Leaf} text=${{ '{': '{}', '[': '[]' }[node.children && node.text] ?? node.text} ...${rest} />`;
}

export function JsonTree({ json }) {
  const root = useMemo(() => parse(json), [json]);
  return html`<div class="tree" tabindex="0" role="group" aria-label="Value as a tree"><${Node} node=${root} unfolded /></div>`;
}
