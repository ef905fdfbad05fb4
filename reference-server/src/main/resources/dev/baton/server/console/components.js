/** Components shared by all pages. Preact never turns text into markup, so client data cannot inject scripts. */

import { useErrorBoundary, useRef, useState } from './lib/hooks.js';
import htm from './lib/htm.js';
import { h } from './lib/preact.js';
import { ago, clock, duration, isTime, number, time } from './format.js';
import { usePage } from './pages.js';

/**
 * Turns a template into elements. It drops whitespace that contains a line break, so do not wrap within a sentence.
 * @type {(strings: TemplateStringsArray, ...values: unknown[]) => unknown}
 */
export const html = htm.bind(h);

/** A server's clock can be slightly ahead of the browser's. */
const CLOCK_SKEW_MILLIS = 1000;

/**
 * A table that can be sorted by clicking a column header. On a narrow screen, each row becomes a list of labels and
 * values. A cell that fails to render says so, and the rest of the table is still shown.
 * @param columns each has a `title` and a `cell` function; `number: true` right-aligns it; `sort` returns the sort key.
 *   Falsy entries are skipped
 * @param rows the values
 * @param row returns the properties of a value's row. With a `key`, the focus follows the value when rows move
 * @param below returns content to show below a value's row, spanning all columns
 * @param small whether the table fits a narrow screen without changing its layout
 */
export function Table({ columns: given, rows, row = () => ({}), below = () => null, empty = 'None.', small = false }) {
  const [order, setOrder] = useState(null);
  if (rows.length === 0) {
    return html`<p class="quiet">${empty}</p>`;
  }
  const columns = given.filter(Boolean);
  const sortKey = order && columns[order.column]?.sort;
  const sorted = sortKey ? sortBy(rows, sortKey, order.descending) : rows;
  const header = (column, i) => {
    const current = order?.column === i ? order : null;
    const sort = () => setOrder({ column: i, descending: current ? !current.descending : Boolean(column.number) });
    return html`<${ColumnHeader} column=${column} order=${current} sort=${sort} />`;
  };
  const lines = (value, i) => {
    const { key = i, ...properties } = row(value);
    const more = below(value);
    const details = html`<${Guarded} value=${value} content=${() => more} />`;
    return [
      html`<tr key=${key} ...${properties}>${columns.map((column) => cell(column, value))}</tr>`,
      more && html`<tr key="below ${key}" class="below"><td colspan=${columns.length}>${details}</td></tr>`,
    ];
  };
  return html`
    <div class="scroll">
      <table class=${small ? 'small' : 'large'}>
        <thead><tr>${columns.map(header)}</tr></thead>
        <tbody>${sorted.flatMap(lines).filter(Boolean)}</tbody>
      </table>
    </div>`;
}

/** Returns a column that shows a field and sorts by it. */
export function fieldColumn(title, field, format = (value) => value) {
  return { title, cell: (row) => format(row[field]), sort: (row) => row[field] };
}

export const numberColumn = (title, field, format = number) => ({ ...fieldColumn(title, field, format), number: true });

/** @param order the table's order if it is sorted by this column, or else null */
const ColumnHeader = ({ column, order, sort }) => html`
  <th class=${column.number ? 'number' : null} scope="col"
      aria-sort=${order && (order.descending ? 'descending' : 'ascending')}>
    ${column.sort ? html`<button type="button" onClick=${sort}>${column.title}</button>` : column.title}
  </th>`;

const cell = (column, value) => html`
  <td class=${column.number ? 'number' : column.wide ? 'wide' : null} data-title=${column.title}>
    <div><${Guarded} value=${value} content=${column.cell} /></div>
  </td>`;

/** Shows `content(value)`. If rendering it fails, this says so instead, and tries again with the next value. */
function Guarded({ value, content }) {
  const [bug, setBug] = useState(null);
  useErrorBoundary((error) => {
    reportError(error);
    setBug({ value, error });
  });
  return bug !== null && bug.value === value
    ? html`<span class="error" title=${bug.error.message}>Cannot show this value</span>`
    : html`<${Unguarded} value=${value} content=${content} />`;
}

/** A component of its own, because an error boundary catches only the errors of its descendants. */
const Unguarded = ({ value, content }) => content(value);

function sortBy(rows, key, descending) {
  const compare = (a, b) =>
    a === b ? 0 : a === null || a === undefined ? 1 : b === null || b === undefined ? -1 : a < b ? -1 : 1;
  const sorted = [...rows].sort((a, b) => compare(key(a), key(b)));
  return descending ? sorted.reverse() : sorted;
}

/** Returns the URL of the current page with other parameters. Empty ones are left out. */
export function pageLink(parameters) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)).toString();
  return `${location.hash.split('?')[0]}${query && '?'}${query}`;
}

/** A link that expands and collapses the details below the row of a path. */
export function Opener({ path, label = path }) {
  const { root, path: open } = usePage().parameters;
  const isOpen = path === open;
  const target = pageLink({ root, path: !isOpen && path });
  return html`<a class="opens" data-match aria-expanded=${String(isOpen)} href=${target}>${breakable(label)}</a>`;
}

/** A shell command with a copy button. */
export function Command({ text }) {
  const element = useRef(null);
  const [copied, setCopied] = useState(null);
  // Browsers offer `navigator.clipboard` only over HTTPS and on localhost. If copying fails, the text stays selected.
  const copy = () => {
    getSelection().selectAllChildren(element.current);
    if (document.execCommand('copy')) {
      getSelection().removeAllRanges();
      setCopied(text);
    }
  };
  return html`
    <div class="copy">
      <pre ref=${element}>${text}</pre>
      <button type="button" onClick=${copy}>${copied === text ? 'Copied' : 'Copy'}</button>
    </div>`;
}

/** A page's filter field. The page marks its matches with `data-match`, so that Enter and the arrow keys reach them. */
export const Filter = ({ hint = 'Filter', value, changed }) => html`
  <input type="search" placeholder=${hint} aria-label="Filter" value=${value}
    onInput=${(event) => changed(event.target.value)} />`;

/** Returns the rows in which a filter occurs, ignoring case. */
export const matching = (rows, filter, textOf) =>
  rows.filter((row) => textOf(row).toLowerCase().includes(filter.toLowerCase()));

/** Shows a list of name-value pairs. */
export const Facts = ({ pairs }) => html`
  <dl>${pairs.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;

const distance = (moment) =>
  moment > Date.now() + CLOCK_SKEW_MILLIS ? `in ${duration(moment - Date.now())}` : ago(moment);

/** Shows a timestamp as a clock time, which can be matched with log files, followed by how far away it is. */
export function when(moment) {
  if (!isTime(moment)) {
    return html`<span class="error">Invalid time</span>`;
  }
  return html`
    <span class="when" title=${time(moment)}>
      <time datetime=${new Date(moment).toISOString()}>${clock(moment)}</time>
      ${' '}
      <span class="quiet">${distance(moment)}</span>
    </span>`;
}

/** Shows a path or an option name that wraps only after a slash or a dot, unless a single part is too long. */
export const breakable = (path) => path.split(/(?<=[/.])/).map((part) => html`<span class="part">${part}</span>`);

/** Returns the style that positions the bar for a time range on a time axis. */
export function bar(from, to, { begin, end }) {
  const at = (moment) => (100 * (Math.min(end, Math.max(begin, moment)) - begin)) / Math.max(1, end - begin);
  return { left: `${at(from)}%`, width: `${at(to) - at(from)}%` };
}
