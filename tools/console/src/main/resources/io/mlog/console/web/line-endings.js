// A textarea reports every line ending as LF. These functions track the real endings next to its text.

const ENDING = /\r\n?|\n/g;
const MAX_UNDO_STATES = 50;

const lineBreaks = text => text.split('\n').length - 1;

/** The editing state of a text. New lines end with CRLF if all existing lines do, and otherwise with LF. */
export function split(text) {
  const endings = text.match(ENDING) ?? [];
  const newEnding = endings.length && endings.every(ending => ending === '\r\n') ? '\r\n' : '\n';
  return { typed: text.replace(ENDING, '\n'), endings, newEnding, earlier: [] };
}

/** The text with its real line endings. */
export function joined({ typed, endings }) {
  let line = 0;
  return typed.replace(/\n/g, () => endings[line++]);
}

/** The lengths of the unchanged start and end. The caret tells which of several adjacent line breaks was edited. */
function unchanged(before, after, caret) {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  let end = 0;
  const extendEnd = limit => {
    while (end < limit && before.at(-1 - end) === after.at(-1 - end)) end++;
  };
  extendEnd(Math.min(shorter, after.length - caret));
  while (start < shorter - end && before[start] === after[start]) start++;
  extendEnd(shorter - start);
  return [start, end];
}

function endingsAfter({ typed: before, endings, newEnding }, after, caret) {
  const [start, end] = unchanged(before, after, caret);
  return [
    ...endings.slice(0, lineBreaks(before.slice(0, start))),
    ...Array(lineBreaks(after.slice(start, after.length - end))).fill(newEnding),
    ...endings.slice(lineBreaks(before.slice(0, before.length - end))),
  ];
}

/** The state after an input event. Undo and redo restore the endings of the original or of a recent state. */
export function afterInput(state, { inputType, target: { value: typed, selectionEnd } }) {
  const restored = inputType?.startsWith('history') ? state.earlier.findLast(each => each.typed === typed) : undefined;
  const kept = state.earlier.length < MAX_UNDO_STATES ? state.earlier : state.earlier.toSpliced(1, 1);
  return {
    ...state,
    typed,
    endings: restored?.endings ?? endingsAfter(state, typed, selectionEnd),
    earlier: [...kept, { typed: state.typed, endings: state.endings }],
  };
}
