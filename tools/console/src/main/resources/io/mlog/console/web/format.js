// Numbers, times, bytes and records as text.

export const number = value => value.toLocaleString('en');
export const plural = (count, noun, nouns = `${noun}s`) => `${number(count)} ${count === 1 ? noun : nouns}`;

export function bytes(count) {
  let power = 0;
  while (count / 1000 ** power >= 999.5 && power < 4) power++;
  const scaled = count / 1000 ** power;
  return `${scaled.toFixed(power && scaled < 9.95 ? 1 : 0)} ${['B', 'KB', 'MB', 'GB', 'TB'][power]}`;
}

export function duration(ms) {
  const seconds = Math.floor(ms / 1000);
  if (ms > 0 && seconds === 0) return `${Math.ceil(ms)} ms`;
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`;
  return seconds < 72 * 3600 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} d`;
}

export const compact = value => value.toLocaleString('en', { notation: value < 100_000 ? 'standard' : 'compact', maximumSignificantDigits: value < 100_000 ? 5 : 3 });

export function micros(count) {
  const [scaled, unit] = count < 1e6 ? [count / 1000, 'ms'] : [count / 1e6, 's'];
  return `${Number(scaled.toPrecision(2))} ${unit}`;
}

const TIME_UNITS = [[86_400_000, 'day'], [3_600_000, 'hour'], [60_000, 'minute'], [1000, 'second'], [1, 'millisecond']];
const BYTE_UNITS = [[2 ** 40, 'TiB'], [2 ** 30, 'GiB'], [2 ** 20, 'MiB'], [2 ** 10, 'KiB'], [1, 'byte']];

/** The value of a config in the unit that its name implies, such as "7 days"; undefined if it has none. */
export function inUnits(name, text) {
  const units = { ms: TIME_UNITS, bytes: BYTE_UNITS, messages: [] }[name.split(/[.-]/).at(-1)];
  if (!units || !/^-?\d+$/.test(text ?? '')) return undefined;
  const value = Number(text);
  if (value >= 2 ** 63 || (value === -1 && /retention/.test(name))) return 'unlimited';
  if (value === -2 && /^local.retention/.test(name)) return 'same as the total retention';
  if (value === -1 && /^remote\.copy\.lag/.test(name)) return 'same as the local retention';
  const [size, unit] = units.find(([least]) => value >= least) ?? [];
  if (!unit) return undefined;
  const scaled = Math.round((10 * value) / size) / 10;
  return (scaled * size === value ? '' : 'about ') + plural(scaled, unit, unit.endsWith('B') ? unit : undefined);
}

const EXACT_TIMES = Object.entries({ d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000, ms: 1 });
const EXACT_SIZES = Object.entries({ TiB: 2 ** 40, TB: 1e12, GiB: 2 ** 30, GB: 1e9, MiB: 2 ** 20, MB: 1e6, KiB: 1024, KB: 1000 });

/** The value of a config as the commands print it: in the largest exact unit, such as "7d". */
export function exact(name, text) {
  if (!/^[1-9]\d{0,12}$/.test(text ?? '')) return text;
  const minutes = /[.-]minutes$/.test(name);
  const isTime = minutes || /[.-]ms$|^isr-lag-time$/.test(name);
  const isSize = /[.-]bytes(-per-second)?$|byte_rate$|throttled[.-]rate$/.test(name);
  const value = Number(text) * (minutes ? 60_000 : 1);
  const [unit, size] = (isTime ? EXACT_TIMES : isSize ? EXACT_SIZES : []).find(([, each]) => value % each === 0) ?? [];
  return unit ? `${value / size}${unit}` : text;
}

export const inUtc = () => localStorage.getItem('utc') === 'true';
export const setUtc = utc => localStorage.setItem('utc', utc);
export const zone = () => (inUtc() ? 'UTC' : new Intl.DateTimeFormat().resolvedOptions().timeZone);

/** Whether the browser's own zone is UTC, so that there is nothing to switch. */
export const livesInUtc = () => /^(Etc\/)?(UTC|GMT)$/.test(new Intl.DateTimeFormat().resolvedOptions().timeZone);

/** A time in the chosen zone, as a field of the type datetime-local has it; empty for what is no time. */
export function toField(ms) {
  const shift = inUtc() ? 0 : new Date(Number(ms)).getTimezoneOffset() * 60_000;
  return new Date(ms - shift).toJSON()?.slice(0, -1) ?? '';
}

export const fromField = text => (text ? new Date(inUtc() ? `${text}Z` : text).getTime() : '');
export const time = ms => (ms < 0 ? 'no timestamp' : toField(ms).replace('T', ' ') || `${ms} ms`);
export const second = ms => time(ms).replace(/\.\d+$/, '');
export const iso = ms => ms && new Date(Number(ms)).toJSON();

export const hex = binary => Array.from(binary, byte => byte.charCodeAt(0).toString(16).padStart(2, '0')).join(' ');

export function hexDump(binary) {
  const line = (piece, index) =>
    `${(16 * index).toString(16).padStart(4, '0')}  ${hex(piece).padEnd(47)}  ${piece.replace(/[^ -~]/g, '.')}`;
  return (binary.match(/[^]{1,16}/g) ?? []).map(line).join('\n');
}

export function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** JSON with indents, other text as it is. Tokens are moved, not parsed: long numbers keep their digits. */
export function indented(text) {
  if (!isJson(text)) return text;
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, 20))}`;
  return text.replace(/"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, token => {
    if (token === '{' || token === '[') {
      depth++;
      return token + newLine();
    }
    if (token === '}' || token === ']') {
      depth--;
      return newLine() + token;
    }
    if (token === ',') return token + newLine();
    return token === ':' ? ': ' : token.trim();
  });
}

/** A record as the line that `mlog producer connect --input json` takes. Decoded JSON is not parsed, so long numbers keep their digits. */
export function recordLine({ partition, offset, timestampMs, key, value, headers, decoded }) {
  const field = (name, data) => (data?.base64 ? { [`${name}Base64`]: data.base64 } : { [name]: data?.text ?? null });
  const line = JSON.stringify({
    partition,
    offset,
    timestampMs,
    ...field('key', key),
    ...field('value', value),
    headers: headers.length ? headers.map(header => ({ key: header.key, ...field('value', header.value) })) : undefined,
  });
  const added = (name, errorName, part) => (part ? `,"${part.json ? name : errorName}":${part.json ?? JSON.stringify(part.problem)}` : '');
  return `${line.slice(0, -1)}${added('decodedKey', 'decodeKeyError', decoded?.key)}${added('decoded', 'decodeError', decoded?.value)}}`;
}
