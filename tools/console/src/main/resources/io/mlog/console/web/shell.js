// Commands to paste into a shell. Clients choose the names in them, so every value is quoted as data.
import { PREFIX } from './address.js';

/** Characters that a terminal may interpret, or that are invisible or change when they are copied. */
const INVISIBLE = /(?! )[\p{Cc}\p{Cf}\p{Z}]/gu;

const octal = character =>
  Array.from(new TextEncoder().encode(character), byte => `\\${byte.toString(8).padStart(3, '0')}`).join('');

/** One shell word on one line. Quotes inside $'…' are octal, so a shell without that syntax runs nothing of it. */
export function quoted(word) {
  if (/^[\w.,:/@+-][\w.,:=/@+-]*$/.test(word)) return word;
  if (word.search(INVISIBLE) < 0) return `'${word.replaceAll("'", "'\\''")}'`;
  return `$'${word.replace(/['\\]/g, octal).replace(INVISIBLE, octal)}'`;
}

/** A line of JSON as one shell word. JSON has escapes of its own, which work in every shell. */
export function quotedJson(json) {
  const escaped = unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return quoted(json.replace(INVISIBLE, character => character.replace(/[^]/g, escaped)));
}

/** The value is attached with "=" if it would otherwise look like a flag or an argument file. */
const option = (flag, value) => `--${flag}${/^[-@]/.test(value) ? '=' : ' '}${quoted(value)}`;

let target = {};

/** `broker` is the broker's own address, `secure` whether it needs TLS or credentials, and `clusterId` its cluster. */
export function setTarget(next) {
  target = next;
}

/**
 * The flags that select this cluster. An address would turn off the context, which has the credentials for a secure cluster.
 * Below a path prefix, the page's address is that of a proxy.
 */
function clusterFlags() {
  if (target.secure && target.clusterId) return { 'cluster-id': target.clusterId };
  const port = location.port || (location.protocol === 'https:' ? 443 : 80);
  return { addrs: PREFIX ? target.broker : `${location.hostname}:${port}` };
}

// A shell would cut the value at the NUL, and the command would act on a different name.
const hasNul = values => values.some(value => String(value).includes('\0'));
const NO_COMMAND = '# No command can pass a NUL character as an argument.';

/** A command that the brokers suggest, from its arguments. */
export function remedyLine(words) {
  if (hasNul(words)) return NO_COMMAND;
  const flags = Object.entries(clusterFlags()).map(([flag, value]) => option(flag, value ?? ''));
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  return ['mlog', ...words.map(quoted).toSpliced(end, 0, ...flags)].join(' ');
}

/** A command with the flags that have a value: true is a flag without an argument, and a list repeats its flag. The `operands` are quoted. */
export function mlog(words, flags, ...operands) {
  const given = Object.entries({ ...clusterFlags(), ...flags })
    .flatMap(([flag, values]) => [values].flat().map(value => [flag, value]))
    .filter(([, value]) => value || value === 0);
  if (hasNul([...given.flat(), ...operands])) return NO_COMMAND;
  const options = given.map(([flag, value]) => (value === true ? `--${flag}` : option(flag, String(value))));
  const names = operands.map(quoted);
  const rest = operands.some(name => name.startsWith('-')) ? [...options, '--', ...names] : [...names, ...options];
  return ['mlog', words, ...rest].join(' ');
}
