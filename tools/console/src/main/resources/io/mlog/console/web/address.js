// What a page shows is in its address, so that every view can be sent to somebody.

/** The path prefix of a reverse proxy; empty without one. */
export const PREFIX = new URL('..', import.meta.url).pathname.slice(0, -1);

/** The present path without the prefix. */
export const ownPath = () => location.pathname.slice(PREFIX.length);

/** The address of a path of the broker, with those parameters that have a value. */
export function url(path, parameters = {}) {
  const given = Object.entries(parameters).filter(([, value]) => (value ?? '') !== '');
  return PREFIX + (given.length ? `${path}?${new URLSearchParams(given)}` : path);
}

const topicPath = name => `/topics/${encodeURIComponent(name)}`;

export const parameters = () => Object.fromEntries(new URLSearchParams(location.search));
export const here = changes => url(ownPath(), { ...parameters(), ...changes });
export const topicUrl = name => url(topicPath(name));
// Not in the path, where every word can be the name of a topic.
export const deletedUrl = like => url('/topics', { deleted: 1, like });
export const recordUrl = (topic, { partition, offset }, view) => url(`${topicPath(topic)}/record`, { partition, offset, ...view });
export const keyUrl = (topic, key) => url(topicPath(topic), key);
// Not in the path: a group may be called "..".
export const groupUrl = name => url('/groups', { name });
export const brokerUrl = name => url('/brokers', { name });
// The path /schemas belongs to the registry's REST API.
export const SCHEMAS_PATH = '/console/schemas';
export const subjectUrl = (subject, version) => url(SCHEMAS_PATH, { subject, version });
export const schemaUrl = id => url(SCHEMAS_PATH, { id });
export const TRANSACTIONS_PATH = '/console/transactions';
export const transactionsUrl = topic => url(TRANSACTIONS_PATH, { topic });
export const CLIENTS_PATH = '/console/clients';
export const clientsUrl = topic => url(CLIENTS_PATH, { topic });
export const LINKS_PATH = '/console/links';
export const linkUrl = name => url(LINKS_PATH, { name });
export const SECURITY_PATH = '/console/security';
export const securityUrl = (tab, query) => url(SECURITY_PATH + (tab && `/${tab}`), query);
export const RUNBOOK_PATH = '/console/runbook';
export const runbookUrl = cause => `${url(RUNBOOK_PATH)}#${cause.toLowerCase()}`;
export const loginUrl = () => url('/login', { next: ownPath() + location.search });

export const redraw = () => dispatchEvent(new Event('popstate'));

export function go(address, { replace = false } = {}) {
  if (replace) history.replaceState(null, '', address);
  else history.pushState(null, '', address);
  redraw();
}
