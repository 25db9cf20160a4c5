// The libraries, as the pages use them. Whatever is put into a template stays text.
import { createContext, h } from './lib/preact.js';
import htm from './lib/htm.js';

export { render } from './lib/preact.js';
export { useContext, useEffect, useLayoutEffect, useMemo, useRef, useState } from './lib/hooks.js';
export const html = htm.bind(h);

/** Who looks, and whether commands are offered. */
export const Visitor = createContext({});
