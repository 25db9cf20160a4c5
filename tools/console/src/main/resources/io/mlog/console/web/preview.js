// The dialog of a change that can delete records. The brokers compute what it would delete.
import { html, useEffect, useState } from './ui.js';
import { ask } from './api.js';
import { Dialog } from './dialog.js';

/** A preview queries every broker, so it waits for a pause in the typing. */
const TYPING_MS = 250;

const UNKNOWN = 'The effect of this change is unknown. If it deletes records, that may be final.';

/**
 * `change` has the parameters of the route "preview", and `value` is the new value of a config or setting.
 * The button is enabled only while the page shows the preview of exactly this change.
 */
export function PreviewedDialog({ change, value = '', disabled, children, ...dialog }) {
  const key = JSON.stringify([change, value]);
  const [preview, setPreview] = useState();
  useEffect(() => {
    const stop = new AbortController();
    const timer = setTimeout(async () => {
      // The command itself reports an invalid or forbidden change.
      const { lines, unknown } = await ask('preview', change, { body: value, signal: stop.signal })
        .catch(problem => ({ lines: [], unknown: !problem.status || problem.status >= 500 }));
      if (!stop.signal.aborted) setPreview({ key, lines: unknown ? [UNKNOWN] : lines });
    }, preview ? TYPING_MS : 0);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [key]);
  const isCurrent = preview?.key === key;
  return html`
    <${Dialog} ...${dialog} disabled=${disabled || !isCurrent}>
      ${children}
      <div class="preview" role="status">${isCurrent
        ? preview.lines.map(line => html`<p class="finding warning">${line}</p>`)
        : html`<p class="quiet">Checking what this change deletes…</p>`}
      </div>
    <//>`;
}
