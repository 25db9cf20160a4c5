// Copying text to the clipboard.
import { html, useEffect, useState } from './ui.js';

const CONFIRMATION_MS = 2000;

/** Browsers offer `navigator.clipboard` only on HTTPS and localhost. The copy command also works on plain HTTP. */
function copyByCommand(text) {
  const fill = event => {
    event.clipboardData.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', fill);
  const copied = document.execCommand('copy');
  document.removeEventListener('copy', fill);
  return copied;
}

const copy = async text => navigator.clipboard?.writeText(text).then(() => true, () => copyByCommand(text)) ?? copyByCommand(text);

/** A button that copies `text` and briefly shows the outcome. */
export function Copy({ text, label = 'Copy' }) {
  const [outcome, setOutcome] = useState();
  useEffect(() => {
    const timer = outcome && setTimeout(() => setOutcome(undefined), CONFIRMATION_MS);
    return () => clearTimeout(timer);
  }, [outcome]);
  const onClick = async () => setOutcome(await copy(text) ? 'Copied' : 'Copying is blocked');
  return html`<button type="button" class="copy" aria-live="polite" onClick=${onClick}>${outcome ?? label}</button>`;
}
