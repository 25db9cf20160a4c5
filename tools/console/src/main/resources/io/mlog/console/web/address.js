// What a page shows is in its address, so that every view can be sent to somebody.

/** A path with those parameters that have a value. */
export function url(path, parameters = {}) {
  const given = Object.entries(parameters).filter(([, value]) => (value ?? '') !== '');
  return given.length ? `${path}?${new URLSearchParams(given)}` : path;
}

export const parameters = () => Object.fromEntries(new URLSearchParams(location.search));
export const here = changes => url(location.pathname, { ...parameters(), ...changes });
export const topicUrl = name => `/topics/${encodeURIComponent(name)}`;
export const recordUrl = (topic, { partition, offset }) => url(`${topicUrl(topic)}/record`, { partition, offset });
// Not in the path: a group may be called "..".
export const groupUrl = name => url('/groups', { name });
export const brokerUrl = name => url('/brokers', { name });
export const loginUrl = () => url('/login', { next: location.pathname + location.search });

export const redraw = () => dispatchEvent(new Event('popstate'));

export function go(address, { replace = false } = {}) {
  if (replace) history.replaceState(null, '', address);
  else history.pushState(null, '', address);
  redraw();
}
