/**
 * The tree widget, with the roles and keys of the WAI-ARIA tree view pattern. It renders only the rows in view, so the
 * length of a list does not matter. Because rows come and go, the focus stays on the tree itself, and
 * `aria-activedescendant` points to the active row.
 */

import { useLayoutEffect, useRef, useState } from './lib/hooks.js';
import { html } from './components.js';
import { number } from './format.js';

/** Must match `.treeitem` in console.css. */
const ROW_HEIGHT = 28;
const INDENT = 16;

/** In a deep tree, the levels move closer together so that the indentation takes at most this share of a row. */
const INDENT_PERCENT_MAX = 50;
const OVERSCAN = 10;

/** Characters that are typed within this time form one prefix. */
const TYPE_AHEAD_MILLIS = 1000;

const idOf = (row) => `row-${encodeURIComponent(row.key)}`;

/**
 * @param rows the result of `TreeModel.rows`
 * @param selected the path of the selected znode
 * @param select, toggle, showAll called with a row
 * @param rowsInView a ref that receives the rendered rows
 */
export function TreeView({ rows, selected, select, toggle, showAll, rowsInView }) {
  const element = useRef(null);
  const [scrollTop, setScrollTop] = useState(0);
  const { active, activate } = useActiveRow(rows, selected, element);
  const typeAhead = useTypeAhead(rows, active, activate);

  const open = (row) => {
    if (row.kind === 'znode') {
      select(row);
    } else if (row.next) {
      showAll(row);
      activate(row.next);
    }
  };
  const click = (row, event) => {
    activate(row.key, { scroll: false });
    if (row.expandable && event.target.matches('.twisty')) {
      toggle(row);
    } else {
      open(row);
    }
  };
  const onKey = (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.key === '/') {
      return;
    }
    const row = rows[active];
    const move = (index) => activate(rows[Math.max(0, Math.min(rows.length - 1, index))].key);
    const page = Math.floor(element.current.clientHeight / ROW_HEIGHT) - 1;
    const actions = {
      ArrowDown: () => move(active + 1),
      ArrowUp: () => move(active - 1),
      PageDown: () => move(active + page),
      PageUp: () => move(active - page),
      Home: () => move(0),
      End: () => move(rows.length - 1),
      ArrowRight: () => (row.expanded ? move(active + 1) : row.expandable && toggle(row)),
      ArrowLeft: () => (row.expanded ? toggle(row) : row.parent && activate(row.parent)),
      Enter: () => open(row),
      ' ': () => open(row),
    };
    const action = actions[event.key] ?? (event.key.length === 1 && (() => typeAhead(event.key)));
    if (action) {
      event.preventDefault();
      action();
    }
  };

  const first = Math.max(0, Math.floor(scrollTop / ROW_HEIGHT) - OVERSCAN);
  // The tree is never taller than the window.
  const end = Math.min(rows.length, Math.ceil((scrollTop + innerHeight) / ROW_HEIGHT) + OVERSCAN);
  const indexes = new Set([active, ...Array.from({ length: Math.max(0, end - first) }, (_, i) => first + i)]);
  useLayoutEffect(() => {
    rowsInView.current = rows.slice(first, end);
  });
  const depth = rows.reduce((deepest, row) => Math.max(deepest, row.level), 1);
  const indent = `min(${INDENT}px, ${INDENT_PERCENT_MAX / depth}%)`;
  const item = (index) => html`
    <${TreeItem} key=${rows[index].key} row=${rows[index]} index=${index} indent=${indent}
      isActive=${index === active} isSelected=${rows[index].path === selected} click=${click} />`;
  return html`
    <div ref=${element} class="treeview" role="tree" aria-label="Znodes" tabindex="0"
        aria-activedescendant=${idOf(rows[active])}
        onKeyDown=${onKey} onScroll=${() => setScrollTop(element.current.scrollTop)}>
      <div role="none" style=${{ height: `${rows.length * ROW_HEIGHT}px` }}>
        ${[...indexes].sort((a, b) => a - b).map(item)}
      </div>
    </div>`;
}

/** Returns the index of the `active` row, and `activate`, which takes a row's key and scrolls to that row. */
function useActiveRow(rows, selected, element) {
  // An object, so that activating the same row again also scrolls to it.
  const [target, setTarget] = useState({ key: selected, scroll: false });
  const index = useRef(0);
  const found = rows.findIndex((row) => row.key === target.key);
  // If the active znode was deleted, stay in the same place.
  index.current = found >= 0 ? found : Math.min(index.current, rows.length - 1);
  useLayoutEffect(() => setTarget({ key: selected, scroll: true }), [selected]);
  useLayoutEffect(() => {
    if (target.scroll) {
      scrollToRow(element.current, index.current);
    }
  }, [target, element]);
  return { active: index.current, activate: (key, { scroll = true } = {}) => setTarget({ key, scroll }) };
}

function scrollToRow(element, index) {
  const top = index * ROW_HEIGHT;
  // Keep a few rows of context around it.
  const margin = Math.min(2 * ROW_HEIGHT, (element.clientHeight - ROW_HEIGHT) / 2);
  const least = top + ROW_HEIGHT + margin - element.clientHeight;
  element.scrollTop = Math.min(top - margin, Math.max(element.scrollTop, least));
}

/** Returns a function that takes a typed character, and moves to the next row whose name starts with what was typed. */
function useTypeAhead(rows, active, activate) {
  const typed = useRef({ prefix: '', at: 0 });
  return (character) => {
    const continued = Date.now() - typed.current.at < TYPE_AHEAD_MILLIS;
    const prefix = (continued ? typed.current.prefix : '') + character.toLowerCase();
    typed.current = { prefix, at: Date.now() };
    const matches = (row) => row.name?.toLowerCase().startsWith(prefix);
    const found = rows.slice(continued ? active : active + 1).find(matches) ?? rows.find(matches);
    if (found) {
      activate(found.key);
    }
  };
}

function TreeItem({ row, index, indent, isActive, isSelected, click }) {
  const isZnode = row.kind === 'znode';
  const style = { top: `${index * ROW_HEIGHT}px`, paddingLeft: `calc(${row.level - 1} * ${indent})` };
  const remark = row.ephemeral ? 'ephemeral' : row.count > 0 ? number(row.count) : '';
  return html`
    <div id=${idOf(row)} role="treeitem" class="treeitem ${row.kind} ${isActive ? 'active' : ''}"
        title=${row.path ?? row.error?.message} style=${style} onClick=${(event) => click(row, event)}
        aria-level=${row.level} aria-posinset=${row.position} aria-setsize=${row.siblings}
        aria-expanded=${row.expandable ? String(row.expanded) : null}
        aria-selected=${isZnode ? String(isSelected) : null}>
      <span class="twisty" aria-hidden="true"></span>
      <span class="label">${isZnode ? row.name : label(row)}</span>
      ${isZnode && html`<span class="quiet">${remark}</span>`}
    </div>`;
}

function label({ kind, count, loading, error }) {
  if (kind !== 'note') {
    return `Show ${number(count)} ${kind === 'earlier' ? 'earlier' : 'more'}`;
  }
  if (error) {
    return error.denied ? 'No permission to list the children' : `Cannot list the children: ${error.message}`;
  }
  return loading ? 'Loading…' : `${number(count)} more are too many to load`;
}
