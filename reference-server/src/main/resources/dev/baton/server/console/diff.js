/** Compares two texts line by line. */

import './lib/jsdiff.js';
import { html } from './components.js';
import { counted } from './format.js';

const EDITS_MAX = 1000;
const MARKS = { removed: ['del', '− '], added: ['ins', '+ '], same: ['span', '  '], gap: ['span', '  … '] };

/**
 * Returns the changed lines with two lines of context. If there are too many changes, all lines count as changed.
 * @returns {{kind: 'same'|'removed'|'added'|'gap', text: string}[]} a gap replaces unchanged lines, and its text says
 *   how many
 */
export function difference(before, after) {
  const [old, now] = [before, after].map((text) => (text === '' ? [] : text.split('\n')));
  const ended = (lines) => lines.map((line) => `${line}\n`).join('');
  const options = { context: 2, maxEditLength: EDITS_MAX };
  const patch = Diff.structuredPatch('', '', ended(old), ended(now), '', '', options);
  const hunks = patch?.hunks ?? [
    { oldStart: 1, oldLines: old.length, lines: [...old.map((line) => `-${line}`), ...now.map((line) => `+${line}`)] },
  ];
  const gap = (count) => (count > 0 ? [{ kind: 'gap', text: counted(count, 'unchanged line') }] : []);
  const end = (hunk) => (hunk ? hunk.oldStart + hunk.oldLines : 1);
  const kinds = { ' ': 'same', '-': 'removed', '+': 'added' };
  return [
    ...hunks.flatMap((hunk, i) => [
      ...gap(hunk.oldStart - end(hunks[i - 1])),
      ...hunk.lines.map((line) => ({ kind: kinds[line[0]], text: line.slice(1) })),
    ]),
    ...gap(old.length + 1 - end(hunks.at(-1))),
  ];
}

/** Shows the first rows of a difference. */
export function Difference({ rows, rowsMax = Infinity }) {
  const line = ({ kind, text }) => {
    const [tag, mark] = MARKS[kind];
    return html`<${tag}>${`${mark}${text}\n`}<//>`;
  };
  const rest = rows.length > rowsMax && `  … ${counted(rows.length - rowsMax, 'more line')}`;
  return html`<pre>${rows.slice(0, rowsMax).map(line)}${rest}</pre>`;
}
