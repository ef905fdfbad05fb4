/**
 * The tree widget, with the roles and keys of the WAI-ARIA tree view pattern. It renders only the rows in view, so the
 * length of a list does not matter. Because rows come and go, the focus stays on the tree itself, and
 * `aria-activedescendant` points to the active row.
 */

import { Component } from './lib/preact.js';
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
 * @param inView called with the rendered rows
 */
export class TreeView extends Component {
  state = { scrollTop: 0 };

  typed = { prefix: '', at: 0 };

  componentDidMount() {
    this.componentDidUpdate({});
  }

  componentDidUpdate(before) {
    if (before.selected !== this.props.selected) {
      this.activate(this.props.selected);
    } else if (this.scrollPending) {
      this.scrollPending = false;
      const top = this.activeIndex() * ROW_HEIGHT;
      // Keep a few rows of context around the active one.
      const margin = Math.min(2 * ROW_HEIGHT, (this.base.clientHeight - ROW_HEIGHT) / 2);
      this.base.scrollTop = Math.min(top - margin, Math.max(this.base.scrollTop, top + ROW_HEIGHT + margin - this.base.clientHeight));
    }
  }

  activeIndex() {
    const index = this.props.rows.findIndex((row) => row.key === this.activeKey);
    // If the active znode was deleted, stay in the same place.
    this.lastIndex = index >= 0 ? index : Math.min(this.lastIndex ?? 0, this.props.rows.length - 1);
    return this.lastIndex;
  }

  /** The key is not kept in `state`, whose updates are deferred: a second key press must already see it. */
  activate(key) {
    this.activeKey = key;
    this.scrollPending = true;
    this.setState({});
  }

  open(row) {
    if (row.kind === 'znode') {
      this.props.select(row);
    } else if (row.next) {
      this.props.showAll(row);
      this.activate(row.next);
    }
  }

  onKey(event) {
    if (event.ctrlKey || event.metaKey || event.altKey || event.key === '/') {
      return;
    }
    const { rows, toggle } = this.props;
    const at = this.activeIndex();
    const row = rows[at];
    const move = (index) => this.activate(rows[Math.max(0, Math.min(rows.length - 1, index))].key);
    const page = Math.floor(this.base.clientHeight / ROW_HEIGHT) - 1;
    const action = {
      ArrowDown: () => move(at + 1),
      ArrowUp: () => move(at - 1),
      PageDown: () => move(at + page),
      PageUp: () => move(at - page),
      Home: () => move(0),
      End: () => move(rows.length - 1),
      ArrowRight: () => (row.expanded ? move(at + 1) : row.expandable && toggle(row)),
      ArrowLeft: () => (row.expanded ? toggle(row) : row.parent && this.activate(row.parent)),
      Enter: () => this.open(row),
      ' ': () => this.open(row),
    }[event.key] ?? (event.key.length === 1 && (() => this.typeAhead(event.key, at)));
    if (action) {
      event.preventDefault();
      action();
    }
  }

  /** Moves to the next row whose name starts with the typed characters. */
  typeAhead(character, at) {
    const { rows } = this.props;
    const continued = Date.now() - this.typed.at < TYPE_AHEAD_MILLIS;
    const prefix = (continued ? this.typed.prefix : '') + character.toLowerCase();
    this.typed = { prefix, at: Date.now() };
    const matches = (row) => row.name?.toLowerCase().startsWith(prefix);
    const found = rows.slice(continued ? at : at + 1).find(matches) ?? rows.find(matches);
    if (found) {
      this.activate(found.key);
    }
  }

  render({ rows, inView }, { scrollTop }) {
    const active = this.activeIndex();
    const first = Math.max(0, Math.floor(scrollTop / ROW_HEIGHT) - OVERSCAN);
    // The tree is never taller than the window.
    const end = Math.min(rows.length, Math.ceil((scrollTop + innerHeight) / ROW_HEIGHT) + OVERSCAN);
    const indexes = new Set([active, ...Array.from({ length: Math.max(0, end - first) }, (_, i) => first + i)]);
    inView(rows.slice(first, end));
    const depth = rows.reduce((deepest, row) => Math.max(deepest, row.level), 1);
    const indent = `min(${INDENT}px, ${INDENT_PERCENT_MAX / depth}%)`;
    return html`
      <div class="treeview" role="tree" aria-label="Znodes" tabindex="0" aria-activedescendant=${idOf(rows[active])}
          onKeyDown=${(event) => this.onKey(event)} onScroll=${() => this.setState({ scrollTop: this.base.scrollTop })}>
        <div role="none" style=${{ height: `${rows.length * ROW_HEIGHT}px` }}>
          ${[...indexes].sort((a, b) => a - b).map((index) => this.item(rows[index], index, index === active, indent))}
        </div>
      </div>`;
  }

  item(row, index, isActive, indent) {
    const isZnode = row.kind === 'znode';
    const click = (event) => {
      this.activeKey = row.key;
      if (row.expandable && event.target.matches('.twisty')) {
        this.props.toggle(row);
      } else {
        this.open(row);
      }
    };
    return html`
      <div key=${row.key} id=${idOf(row)} role="treeitem" class="treeitem ${row.kind} ${isActive ? 'active' : ''}" title=${row.path ?? row.error?.message}
          aria-level=${row.level} aria-posinset=${row.position} aria-setsize=${row.siblings}
          aria-expanded=${row.expandable ? String(row.expanded) : null} aria-selected=${isZnode ? String(row.path === this.props.selected) : null}
          style=${{ top: `${index * ROW_HEIGHT}px`, paddingLeft: `calc(${row.level - 1} * ${indent})` }} onClick=${click}>
        <span class="twisty" aria-hidden="true"></span>
        <span class="label">${isZnode ? row.name : label(row)}</span>
        ${isZnode && html`<span class="quiet">${row.ephemeral ? 'ephemeral' : row.count > 0 ? number(row.count) : ''}</span>`}
      </div>`;
  }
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
