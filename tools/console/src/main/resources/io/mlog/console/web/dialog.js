// The frame of every command.
import { html, useContext, useEffect, useLayoutEffect, useRef, useState, Visitor } from './ui.js';
import { ClusterName, Problem, Shell } from './parts.js';
import { usePermission } from './permissions.js';

/**
 * A button that opens a dialog with the other properties; nothing if the console is read-only, or the user lacks what the action `needs`.
 * With `onOpen`, the page shows the dialog, which then outlives the button.
 */
export const Action = properties => useContext(Visitor).mayChange && html`<${Offer} ...${properties} />`;

function Offer({ label, name, needs, dialog, onOpen, primary, ...properties }) {
  const [open, setOpen] = useState(false);
  const permitted = usePermission(needs);
  return html`
    ${permitted === undefined && html`<span class="loading" hidden />`}
    ${permitted && html`<button class=${primary ? 'primary' : ''} aria-label=${name} onClick=${onOpen ?? (() => setOpen(true))}>${label}</button>`}
    ${open && html`<${dialog} ...${properties} onClose=${() => setOpen(false)} />`}`;
}

/** The errors of commands whose dialogs were already closed. They stay on every page until the user dismisses them. */
export function LateErrors() {
  const [errors, setErrors] = useState([]);
  useEffect(() => {
    const add = event => setErrors(before => [...before, event]);
    addEventListener('failed', add);
    return () => removeEventListener('failed', add);
  }, []);
  return errors.map(error => html`
    <p class="finding problem late-error" role="alert">
      <span>${error.detail}</span>
      <button onClick=${() => setErrors(before => before.filter(each => each !== error))}>Dismiss</button>
    </p>`);
}

/** The values of a form, a function that gives the properties of the field with a name, and one that sets a value. */
export function useForm(initial) {
  const [values, setValues] = useState(initial);
  const set = (name, value) => setValues(before => ({ ...before, [name]: value }));
  const field = name => ({ value: values[name] ?? '', onInput: event => set(name, event.target.value) });
  return [values, field, set];
}

/** Closes when `run` has succeeded, unless it `stays`; shows a refusal, and the same for a `shell`. */
export function Dialog({ title, verb, run, shell, stays, danger, disabled, onClose, children }) {
  const dialog = useRef();
  const { cluster } = useContext(Visitor);
  const [{ busy, problem }, setState] = useState({});
  useLayoutEffect(() => dialog.current.showModal(), []);
  const close = () => dialog.current?.close();

  async function submit(event) {
    event.preventDefault();
    if (busy) return;
    setState({ busy: true });
    try {
      await run();
      setState({});
      if (!stays) close();
    } catch (refusal) {
      if (dialog.current?.open) setState({ problem: refusal });
      else dispatchEvent(new CustomEvent('failed', { detail: `${title}: ${refusal.message}` }));
    }
  }

  // A double click would answer the dialog's next question too.
  const single = event => event.detail > 1 && event.preventDefault();
  return html`
    <dialog ref=${dialog} aria-label=${title} onClose=${onClose}>
      <form onSubmit=${submit}>
        <div class="apart"><h2>${title}</h2><${ClusterName} of=${cluster} /></div>
        ${children}
        <div><span class="quiet">Equivalent command</span><${Shell}>${shell}<//></div>
        <${Problem} of=${problem} />
        <div class="buttons">
          <button class=${danger ? 'danger' : 'primary'} disabled=${disabled} aria-disabled=${busy}
            onClick=${single}>${verb}</button>
          <button type="button" onClick=${close}>Close</button>
        </div>
      </form>
    </dialog>`;
}
