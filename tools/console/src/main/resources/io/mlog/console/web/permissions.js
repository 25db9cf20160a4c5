// Whether the user has the permission for an action. The actions that appear together share one request.
import { useEffect, useState } from './ui.js';
import { ask, useChanges } from './api.js';

let batch;

async function isPermitted(line) {
  if (!batch) {
    const lines = [];
    const verdicts = Promise.resolve().then(() => {
      batch = undefined;
      return ask('permissions', {}, { body: lines.join('\n') });
    });
    batch = { lines, verdicts };
  }
  const { lines, verdicts } = batch;
  if (!lines.includes(line)) lines.push(line);
  // An action whose permission is unknown is offered, and the brokers decide.
  return verdicts.then(all => all[lines.indexOf(line)], () => true);
}

/** `needs` is a `Permissions.Need`, or a list of a need and its resources. The result is undefined until the broker responds. */
export function usePermission(needs) {
  const line = [needs].flat().map(word => encodeURIComponent(word.toWellFormed())).join(' ');
  const [permitted, setPermitted] = useState();
  useEffect(() => {
    let current = true;
    isPermitted(line).then(verdict => current && setPermitted(verdict));
    return () => { current = false; };
  }, [line, useChanges()]);
  return permitted;
}
