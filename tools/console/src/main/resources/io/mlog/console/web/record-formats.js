// How keys and values are decoded. The broker decodes schemas and numbers; the page shows raw bytes as text or hexadecimal.

export const FORMATS = { '': 'Automatic', text: 'Text (UTF-8)', hex: 'Hexadecimal', integer: 'Binary integer', float: 'Binary float', uuid: 'Binary UUID' };

/** More than any view shows. */
const HEX_CHARS = 4096;

const isRaw = format => format === 'text' || format === 'hex';

/** The formats of a URL as the broker names them. */
export const brokerFormats = ({ keyFormat, valueFormat }) =>
  ({ keyFormat: isRaw(keyFormat) ? 'raw' : keyFormat, valueFormat: isRaw(valueFormat) ? 'raw' : valueFormat });

/** A key or value as `{text}`, or as `{base64}` if it is to be shown in hexadecimal. Only stored bytes have a `size`. */
export function readable(stored, decoded, format) {
  if (decoded?.json) return { text: decoded.json };
  if (format === 'text' && stored?.base64) {
    const text = new TextDecoder().decode(Uint8Array.from(atob(stored.base64), byte => byte.charCodeAt(0)));
    return { size: stored.size, text: text.replace(/(?![\t\r\n])\p{Cc}/gu, '·') };
  }
  if (format === 'hex' && stored?.text) {
    return { size: stored.size, base64: btoa(String.fromCharCode(...new TextEncoder().encode(stored.text.slice(0, HEX_CHARS)))) };
  }
  return stored;
}
