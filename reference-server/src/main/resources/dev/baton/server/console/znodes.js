/** Loads the expanded parts of the data tree, and searches the tree. This file has no access to the page. */

import { CommandError } from './api.js';
import { childPath } from './format.js';

/** The most children of one znode that the browser loads. */
const CHILDREN_MAX = 200_000;

/** A longer list starts out as an excerpt, so that it does not push the siblings of its parent out of view. */
const SHORT_LIST_MAX = 30;
const EXCERPT = 10;

/** A longer list is reloaded only if it has changed, and the longer it is, the less often. */
const CHEAP_LIST_MAX = 200;
const RELOAD_MILLIS_PER_CHILD = 3;

/** One round of a search stops at the first of these limits, so that a large tree puts little load on the server. */
const SEARCH_LISTS_MAX = 200;
const SEARCH_NAMES_MAX = 100_000;
const SEARCH_CONCURRENCY = 4;
export const MATCHES_MAX = 100;

/** Sorts order-2 before order-10. */
const COLLATOR = new Intl.Collator('en', { numeric: true });

/** `children` is null until they are loaded, and `start` is the first child of an excerpt. */
const NEW_BRANCH = { children: null, start: 0, showAll: false };

/** Returns the URL of the tree page with a znode selected. */
export const treeLink = (path) => `#/tree?path=${encodeURIComponent(path)}`;

/** Returns the paths from the root down to a path, inclusive. */
export function lineage(path) {
  const names = path.split('/').filter(Boolean);
  return ['/', ...names.map((_, i) => `/${names.slice(0, i + 1).join('/')}`)];
}

/** `baton console` counts the children of only so many siblings. It reports null for the others. */
const mayHaveChildren = (child) => child.child_count !== 0;

/** Returns a znode's children in no particular order, and how many more exceed the limit. */
async function listChildren(api, path) {
  // The server sends a long list in pages. They can overlap if the list changes in between.
  const children = new Map();
  let zxid;
  let skip = 0;
  let page;
  do {
    page = await api.read('znode', { path, skip, data: false });
    zxid ??= page.children_zxid;
    for (const child of page.children) {
      children.set(child.name, child);
    }
    skip += page.children.length;
  } while (page.children_left > 0 && skip < CHILDREN_MAX);
  return { children: [...children.values()], omitted: page.children_left, zxid };
}

/**
 * The znodes that the operator has expanded, with their children. Immutable. The operator can go on while children are
 * loading, so the methods that load them return a function that applies the result to the latest model.
 */
export class TreeModel {
  /** @param branches the expanded znodes by path */
  constructor(branches = new Map()) {
    this.branches = branches;
  }

  isExpanded(path) {
    return this.branches.has(path);
  }

  expand(path) {
    return this.isExpanded(path) ? this : new TreeModel(new Map(this.branches).set(path, NEW_BRANCH));
  }

  /** Also forgets everything below, which bounds the memory by what is expanded. */
  collapse(path) {
    const prefix = childPath(path, '');
    return new TreeModel(new Map([...this.branches].filter(([other]) => other !== path && !other.startsWith(prefix))));
  }

  showAll(path) {
    return this.withBranch(path, { showAll: true });
  }

  /** Replaces some fields of a branch, unless it has been collapsed. */
  withBranch(path, fields) {
    const branch = this.branches.get(path);
    return branch ? new TreeModel(new Map(this.branches).set(path, { ...branch, ...fields })) : this;
  }

  /** Expands a znode and its ancestors, and moves their excerpts so that it is visible. */
  async reveal(api, path) {
    const paths = lineage(path);
    const branchOf = (one) => this.branches.get(one) ?? NEW_BRANCH;
    const fields = await Promise.all(paths.map((one, i) => revealChild(api, one, branchOf(one), paths[i + 1])));
    return (latest) => {
      const collapsedMeanwhile = paths.findIndex((one) => this.isExpanded(one) && !latest.isExpanded(one));
      const wanted = collapsedMeanwhile < 0 ? paths : paths.slice(0, collapsedMeanwhile);
      return wanted.reduce((tree, one, i) => tree.expand(one).withBranch(one, fields[i]), latest);
    };
  }

  /** Reloads the children of expanded znodes. */
  async refresh(api, paths) {
    const fields = await Promise.all(paths.map((path) => reloadBranch(api, path, this.branches.get(path))));
    return (latest) => paths.reduce((tree, path, i) => tree.withBranch(path, fields[i]), latest);
  }

  /** Returns the visible rows from top to bottom: znodes, notes, and rows that stand for the rest of an excerpt. */
  rows() {
    const rows = [];
    const add = (path, child, place) => {
      const branch = this.branches.get(path);
      const count = branch?.children && !branch.error ? branch.children.length + branch.omitted : child.child_count;
      const expandable = mayHaveChildren({ child_count: count }) || Boolean(branch?.error?.denied);
      rows.push({
        kind: 'znode',
        key: path,
        path,
        name: child.name,
        ephemeral: child.ephemeral,
        count,
        expandable,
        expanded: expandable && Boolean(branch),
        ...place,
      });
      if (!branch || !expandable) {
        return;
      }
      const inner = { parent: path, level: place.level + 1 };
      const all = branch.children ?? [];
      const whole = branch.showAll || all.length <= SHORT_LIST_MAX;
      const start = whole ? 0 : Math.min(branch.start, all.length - EXCERPT);
      const end = whole ? all.length : start + EXCERPT;
      // The key of an extra row starts with its kind, so it cannot equal a path.
      const extra = (kind, fields) => rows.push({ kind, key: `${kind} ${path}`, ...inner, ...fields });
      if (start > 0) {
        extra('earlier', { count: start, next: childPath(path, all[start - 1].name) });
      }
      for (let i = start; i < end; i++) {
        add(childPath(path, all[i].name), all[i], { ...inner, position: i + 1, siblings: all.length });
      }
      if (end < all.length) {
        extra('later', { count: all.length - end, next: childPath(path, all[end].name) });
      }
      if (!branch.children || branch.error || branch.omitted > 0) {
        extra('note', { loading: !branch.children, error: branch.error, count: branch.omitted });
      }
    };
    add('/', { name: '/', child_count: null }, { parent: null, level: 1, position: 1, siblings: 1 });
    return rows;
  }
}

/** Returns the fields of a branch that must change for one of its children to be visible. */
async function revealChild(api, path, branch, wanted) {
  const positionIn = ({ children }) => children?.findIndex((child) => childPath(path, child.name) === wanted) ?? -1;
  const fields = positionIn(branch) < 0 ? await reloadBranch(api, path, branch, { eagerly: true }) : {};
  const at = positionIn({ ...branch, ...fields });
  const isOutsideExcerpt = at >= 0 && (at < branch.start || at >= branch.start + EXCERPT);
  return isOutsideExcerpt ? { ...fields, start: Math.max(0, at - EXCERPT / 2) } : fields;
}

/** Returns the fields of a branch that have changed. A failure is one of them, and is shown instead of the children. */
async function reloadBranch(api, path, branch, { eagerly = false } = {}) {
  try {
    if (!(await isOutdated(api, path, branch, eagerly))) {
      return {};
    }
    const list = await listChildren(api, path);
    list.children.sort((a, b) => COLLATOR.compare(a.name, b.name));
    return { ...list, error: null, loadedAt: Date.now() };
  } catch (error) {
    if (!(error instanceof CommandError)) {
      throw error;
    }
    return { children: [], omitted: 0, error };
  }
}

async function isOutdated(api, path, { children, loadedAt, zxid }, eagerly) {
  if (!children || children.length <= CHEAP_LIST_MAX) {
    return true;
  }
  const due = eagerly || Date.now() - loadedAt > children.length * RELOAD_MILLIS_PER_CHILD;
  return due && (await api.read('znode', { path, children: false, data: false })).children_zxid !== zxid;
}

/** A breadth-first search for znodes whose names contain a text, ignoring case. It runs in bounded rounds. */
export class Search {
  matches = [];
  examined = 0;

  /** The znodes whose children the operator may not list. */
  denied = [];

  /** How many children were skipped because their list exceeds the limit. */
  omitted = 0;

  /** How many subtrees were skipped because the server rejects the request, for example for too long a path. */
  rejected = 0;
  running = false;

  /** Why the last round stopped early, or null. */
  error = null;

  constructor(text, root) {
    this.text = text;
    this.root = root;
    this.queue = [root];
  }

  get complete() {
    return (
      !this.running && this.queue.length === 0 && this.denied.length === 0 && this.omitted === 0 && this.rejected === 0
    );
  }

  /**
   * Runs one round on a copy of this search, which therefore never changes.
   * @param progress called with the search as it is after each step. The last one can run the next round
   * @param signal an AbortSignal that stops the round and its calls to `progress`
   */
  async run(api, progress, signal) {
    const search = this.copy({ running: true, error: null });
    const namesMax = search.examined + SEARCH_NAMES_MAX;
    for (let lists = 0; lists < SEARCH_LISTS_MAX && search.examined < namesMax; lists += SEARCH_CONCURRENCY) {
      if (search.queue.length === 0 || search.matches.length > MATCHES_MAX || search.error) {
        break;
      }
      progress(search.copy());
      await Promise.all(search.queue.splice(0, SEARCH_CONCURRENCY).map((path) => search.visit(api, path)));
      if (signal.aborted) {
        return;
      }
    }
    search.matches.sort(COLLATOR.compare);
    progress(search.copy({ running: false }));
  }

  copy(fields) {
    const lists = { matches: [...this.matches], denied: [...this.denied], queue: [...this.queue] };
    return Object.assign(new Search(this.text, this.root), this, lists, fields);
  }

  async visit(api, path) {
    try {
      const { children, omitted } = await listChildren(api, path);
      const wanted = this.text.toLowerCase();
      for (const child of children) {
        if (child.name.toLowerCase().includes(wanted)) {
          this.matches.push(childPath(path, child.name));
        }
        if (mayHaveChildren(child)) {
          this.queue.push(childPath(path, child.name));
        }
      }
      this.examined += children.length;
      this.omitted += omitted;
    } catch (error) {
      if (error.denied) {
        this.denied.push(path);
      } else if (error.status === 400) {
        this.rejected++; // A retry would fail again, and the search would never get past this znode.
      } else if (error.status === 404) {
        // A znode that was deleted in the meantime hides nothing.
      } else {
        this.queue.unshift(path);
        this.error = error;
      }
    }
  }
}
