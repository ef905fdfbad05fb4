/** The parts that all pages use. Preact never turns text into markup, so data of clients cannot bring scripts into a page. */

import htm from './lib/htm.js';
import { Component, h } from './lib/preact.js';
import { ago, time } from './format.js';

export const html = htm.bind(h);

/**
 * A table. A click on the title of a column sorts by it. On a narrow screen, each row becomes a list of titles and values.
 * @param columns each has a title and a function `cell`; `number: true` aligns to the right; `sort` returns the key
 * @param rows the values
 * @param row returns properties for the row of a value. With a `key`, the focus stays on the value when rows move
 * @param below returns what to show below the row of a value, across all columns
 * @param small whether the table fits a narrow screen as it is
 */
export class Table extends Component {
  render({ columns, rows, row = () => ({}), below = () => null, empty = 'None.', small = false }, { order }) {
    if (rows.length === 0) {
      return html`<p class="quiet">${empty}</p>`;
    }
    const sorted = order ? sortBy(rows, columns[order.column].sort, order.descending) : rows;
    const sort = (column) => this.setState({
      order: { column, descending: order?.column === column ? !order.descending : Boolean(columns[column].number) },
    });
    const title = (column, i) => html`
      <th class=${column.number ? 'number' : null} scope="col"
          aria-sort=${order?.column === i ? (order.descending ? 'descending' : 'ascending') : null}>
        ${column.sort ? html`<button type="button" onClick=${() => sort(i)}>${column.title}</button>` : column.title}
      </th>`;
    const line = (value, i) => {
      const { key = i, ...properties } = row(value);
      const more = below(value);
      return [
        html`<tr key=${key} ...${properties}>${columns.map((column) => html`
          <td class=${column.number ? 'number' : column.wide ? 'wide' : null} data-title=${column.title}><div>${column.cell(value)}</div></td>`)}</tr>`,
        more && html`<tr key=${`below ${key}`} class="below"><td colspan=${columns.length}>${more}</td></tr>`,
      ];
    };
    return html`
      <div class="scroll"><table class=${small ? 'small' : 'large'}>
        <thead><tr>${columns.map(title)}</tr></thead>
        <tbody>${sorted.flatMap(line).filter(Boolean)}</tbody>
      </table></div>`;
  }
}

function sortBy(rows, key, descending) {
  const compare = (a, b) => (a === b ? 0 : a === null || a === undefined ? 1 : b === null || b === undefined ? -1 : a < b ? -1 : 1);
  const sorted = [...rows].sort((a, b) => compare(key(a), key(b)));
  return descending ? sorted.reverse() : sorted;
}

/** A command with a button that copies it. */
export class Command extends Component {
  render({ text }, { copied }) {
    const copy = () => navigator.clipboard.writeText(text).then(() => this.setState({ copied: text }));
    return html`<div class="copy"><pre>${text}</pre><button type="button" onClick=${copy}>${copied === text ? 'Copied' : 'Copy'}</button></div>`;
  }
}

/** The filter of a page. The page marks its matches with `data-match`, so that Enter and the arrow keys reach them. */
export const Filter = ({ hint = 'Filter', value, changed }) => html`
  <input type="search" placeholder=${hint} aria-label="Filter" value=${value} onInput=${(event) => changed(event.target.value)} />`;

/** Shows how long ago a moment was. */
export const when = (moment) => html`<span class="when" title=${time(moment)}>${ago(moment)}</span>`;

/** Shows a path or the name of an option. A line breaks only after a slash or a dot, unless one part is too long. */
export const breakable = (path) => path.split(/(?<=[/.])/).map((part) => html`<span class="part">${part}</span>`);

/** Shows pairs of a name and a value. */
export const facts = (pairs) => html`<dl>${pairs.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;

/** Returns the style of a bar from one moment to another, on a scale with a beginning and an end. */
export function bar(from, to, { begin, end }) {
  const at = (moment) => (100 * (Math.min(end, Math.max(begin, moment)) - begin)) / Math.max(1, end - begin);
  return { left: `${at(from)}%`, width: `${at(to) - at(from)}%` };
}
