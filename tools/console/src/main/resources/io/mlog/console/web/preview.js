// The dialog of a change that can delete records. The brokers compute what it would delete.
import { html, useEffect, useRef, useState } from './ui.js';
import { ask } from './api.js';
import { Dialog } from './dialog.js';

/** A preview queries every broker, so it waits for a pause in the typing. */
const TYPING_MS = 250;

const UNKNOWN = 'The effect of this change is unknown. If it deletes records, that may be final.';

/**
 * `change` has the parameters of the route "preview", and `value` is the new value of a config or setting.
 * The button is enabled only while the page shows the preview of exactly this change.
 * `run` gets the identity of the topic or group at the first preview, so that its command fails for one that has replaced it.
 */
export function PreviewedDialog({ change, value = '', run, disabled, children, ...dialog }) {
  const key = JSON.stringify([change, value]);
  const [preview, setPreview] = useState();
  const shown = useRef();
  useEffect(() => {
    const stop = new AbortController();
    const timer = setTimeout(async () => {
      // The command itself reports an invalid or forbidden change.
      const { lines, unknown, identity } = await ask('preview', change, { body: value, signal: stop.signal })
        .catch(problem => ({ lines: [], unknown: !problem.status || problem.status >= 500 }));
      shown.current ??= identity;
      if (!stop.signal.aborted) setPreview({ key, lines: unknown ? [UNKNOWN] : lines });
    }, preview ? TYPING_MS : 0);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [key]);
  const isCurrent = preview?.key === key;
  return html`
    <${Dialog} ...${dialog} run=${() => run(shown.current)} disabled=${disabled || !isCurrent}>
      ${children}
      <div class="preview" role="status">${isCurrent
        ? preview.lines.map(line => html`<p class="finding warning">${line}</p>`)
        : html`<p class="quiet">Checking what this change deletes…</p>`}
      </div>
    <//>`;
}
