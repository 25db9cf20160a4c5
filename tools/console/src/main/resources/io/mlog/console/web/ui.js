// The libraries, as the pages use them. Whatever is put into a template stays text.
import { createContext, h } from './lib/preact.js';
import htm from './lib/htm.js';

export { render } from './lib/preact.js';
export { useContext, useEffect, useLayoutEffect, useMemo, useRef, useState } from './lib/hooks.js';
export const html = htm.bind(h);

/** The user, whether commands are offered, and the `cluster` with its ID and name. */
export const Visitor = createContext({});

/** The URL of the request that returned the displayed data. */
export const DataSource = createContext('');
