// Removing a broker from the cluster. Like the command, the open dialog repeats its request until the broker has left.
import { html, useContext, useEffect, useState, Visitor } from './ui.js';
import { go, url } from './address.js';
import { ask, command, useAnswer } from './api.js';
import { Dialog, useForm } from './dialog.js';
import { RunbookLink } from './findings.js';
import { plural } from './format.js';
import { Field, Problem } from './parts.js';
import { mlog } from './shell.js';

const REPEAT_MS = 1000;

export const stays = node => `Decommissioning was cancelled. ${node} stays in the cluster.`;

const told = ({ node, phase, partitions }) => ({
  MOVING: `Reassigning ${plural(partitions, 'partition')} of ${node} to other brokers.`,
  LEAVING: `No replicas remain. ${node} is leaving the metadata quorum.`,
  LEFT: `${node} has left the cluster.`,
  CANCELLED: stays(node),
})[phase];

/** The links open another tab, because the broker leaves only while the dialog is open. */
function Blockers() {
  const { data } = useAnswer('balance', {}, { everyMs: 5000 });
  return data?.blockers.map(blocker => html`<p class="finding warning"><span>${blocker.sentence}</span><${RunbookLink} of=${blocker} target="_blank" /></p>`);
}

export function Decommission({ broker: { id: node, addr }, leaving, onClose }) {
  const [{ typed, fewer }, field, set] = useForm({});
  const [{ progress, problem }, setState] = useState({});
  // Only a dialog that was opened to begin the decommissioning may begin it, and only once.
  const [finishing] = useState(leaving);
  const request = { node, fewer: fewer ? 1 : '', resume: finishing || progress ? 1 : '' };
  const show = next => setState({ progress: next ?? { node, phase: 'CANCELLED', partitions: 0 } });
  const left = progress?.phase === 'LEFT';
  const running = progress && !left && progress.phase !== 'CANCELLED';
  useEffect(() => {
    if (!running) return undefined;
    const stop = new AbortController();
    const next = setTimeout(() => ask('decommission', request, { body: '', signal: stop.signal }).then(
      show,
      failure => stop.signal.aborted || setState({ progress, problem: failure }),
    ), REPEAT_MS);
    return () => {
      clearTimeout(next);
      stop.abort();
    };
  }, [progress, problem]);
  const close = () => (left ? go(url('/brokers')) : onClose());
  return html`
    <${Dialog} title="Decommission ${node}" verb="Decommission" danger stays disabled=${typed !== node || Boolean(progress)} onClose=${close}
      run=${() => command('decommission', request).then(show)} shell=${mlog('cluster leave', { node, 'fewer-replicas': fewer })}>
      <p>The broker's replicas are reassigned to other brokers. The broker is then permanently removed from the cluster, and its process exits.</p>
      ${addr === useContext(Visitor).broker && html`<p class="finding warning">This broker serves this page. Use the console of another broker to see the result.</p>`}
      <label class="check">
        <input type="checkbox" checked=${fewer} disabled=${Boolean(progress)} onInput=${event => set('fewer', event.target.checked)} />
        Reduce the replication factor of a partition if no other broker can take its replica
      </label>
      <${Field} label="Type the node ID to confirm" disabled=${Boolean(progress)} ...${field('typed')} />
      <p role="status"><strong>${progress && told(progress)}</strong></p>
      ${running && html`<${Blockers} /><p class="quiet">If you close this dialog, the replicas keep moving. Open it again to finish.</p>`}
      <${Problem} of=${problem} />
    <//>`;
}

export const KeepBroker = ({ node, onKept, onClose }) => html`
  <${Dialog} title="Keep ${node}" verb="Keep broker" onClose=${onClose}
    run=${() => command('keep-broker', { node }).then(onKept)} shell=${mlog('cluster leave', { node, cancel: true })}>
    <p>Decommissioning stops, and the broker stays in the cluster.</p>
  <//>`;
