/** Loads the expanded parts of the data tree, and searches the tree. This file has no access to the page. */

import { CommandError, read } from './api.js';

/** The most children of one znode that the browser loads. */
const CHILDREN_MAX = 200_000;

/** A longer list starts out as an excerpt, so that it does not push the siblings of its parent out of view. */
const SHORT_LIST_MAX = 30;
const EXCERPT = 10;

/** A longer list is reloaded only if it has changed, and the longer it is, the less often. */
const CHEAP_LIST_MAX = 200;
const RELOAD_MILLIS_PER_CHILD = 3;

/** One round of a search stops at the first of these limits, so that a large tree does not put much load on the server. */
const SEARCH_LISTS_MAX = 200;
const SEARCH_NAMES_MAX = 100_000;
const SEARCH_CONCURRENCY = 4;
export const MATCHES_MAX = 100;

/** Sorts order-2 before order-10. */
const COLLATOR = new Intl.Collator('en', { numeric: true });

export const childPath = (parent, name) => (parent === '/' ? `/${name}` : `${parent}/${name}`);

/** Returns the paths from the root down to a path, inclusive. */
export function lineage(path) {
  const names = path.split('/').filter(Boolean);
  return ['/', ...names.map((_, i) => `/${names.slice(0, i + 1).join('/')}`)];
}

/** `baton console` counts the children of only so many siblings. It reports null for the others. */
const mayHaveChildren = (child) => child.child_count !== 0;

/** Returns a znode's children in no particular order, and how many more exceed the limit. */
async function listChildren(path) {
  // The server sends a long list in pages. They can overlap if the list changes in between.
  const children = new Map();
  let zxid;
  let skip = 0;
  let page;
  do {
    page = await read('znode', { path, skip, data: false });
    zxid ??= page.children_zxid;
    page.children.forEach((child) => children.set(child.name, child));
    skip += page.children.length;
  } while (page.children_left > 0 && skip < CHILDREN_MAX);
  return { children: [...children.values()], omitted: page.children_left, zxid };
}

/** The znodes that the operator has expanded, with their children. */
export class TreeModel {
  /** By path. `children` is null until they are loaded, and `start` is the first child of an excerpt. */
  branches = new Map();

  expand(path) {
    if (!this.branches.has(path)) {
      this.branches.set(path, { children: null, start: 0, showAll: false });
    }
  }

  /** Also forgets everything below, which bounds the memory by what is expanded. */
  collapse(path) {
    const prefix = childPath(path, '');
    [...this.branches.keys()].filter((other) => other === path || other.startsWith(prefix)).forEach((other) => this.branches.delete(other));
  }

  showAll(path) {
    this.branches.get(path).showAll = true;
  }

  /** Expands a znode and its ancestors, and moves their excerpts so that it is visible. */
  async reveal(path) {
    const paths = lineage(path);
    paths.forEach((one) => this.expand(one));
    await Promise.all(paths.map(async (parent, i) => {
      const branch = this.branches.get(parent);
      const position = () => branch.children?.findIndex((child) => childPath(parent, child.name) === paths[i + 1]) ?? -1;
      if (position() < 0) {
        await this.refresh(parent, { eagerly: true });
      }
      const at = position();
      if (at >= 0 && (at < branch.start || at >= branch.start + EXCERPT)) {
        branch.start = Math.max(0, at - EXCERPT / 2);
      }
    }));
  }

  /** Reloads the children of an expanded znode. A failure is recorded in the branch, and shown in place of the children. */
  async refresh(path, { eagerly = false } = {}) {
    const branch = this.branches.get(path);
    try {
      if (branch && await isOutdated(path, branch, eagerly)) {
        const list = await listChildren(path);
        list.children.sort((a, b) => COLLATOR.compare(a.name, b.name));
        Object.assign(branch, list, { error: null, loadedAt: Date.now() });
      }
    } catch (error) {
      if (!(error instanceof CommandError)) {
        throw error;
      }
      Object.assign(branch, { children: [], omitted: 0, error });
    }
  }

  /** Returns the visible rows from top to bottom. Besides znodes, there are rows for the rest of an excerpt, and notes. */
  rows() {
    const rows = [];
    const add = (path, child, place) => {
      const branch = this.branches.get(path);
      const count = branch?.children && !branch.error ? branch.children.length + branch.omitted : child.child_count;
      const expandable = mayHaveChildren({ child_count: count }) || Boolean(branch?.error?.denied);
      rows.push({ kind: 'znode', key: path, path, name: child.name, ephemeral: child.ephemeral, count, expandable, expanded: expandable && Boolean(branch), ...place });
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

async function isOutdated(path, { children, loadedAt, zxid }, eagerly) {
  if (!children || children.length <= CHEAP_LIST_MAX) {
    return true;
  }
  const due = eagerly || Date.now() - loadedAt > children.length * RELOAD_MILLIS_PER_CHILD;
  return due && (await read('znode', { path, children: false, data: false })).children_zxid !== zxid;
}

/** A breadth-first search for znodes whose names contain a text, ignoring case. It runs in bounded rounds. */
export class Search {
  matches = [];
  examined = 0;

  /** The znodes whose children the operator may not list. */
  denied = [];

  /** How many children were skipped because their list exceeds the limit. */
  omitted = 0;

  /** How many subtrees were skipped because the server rejects the request, for example for a path that is too long. */
  rejected = 0;
  running = false;
  canceled = false;

  /** Why the last round stopped early, or null. */
  error = null;

  constructor(text, root) {
    this.text = text;
    this.root = root;
    this.queue = [root];
  }

  get complete() {
    return !this.running && this.queue.length === 0 && this.denied.length === 0 && this.omitted === 0 && this.rejected === 0;
  }

  /** Runs one round, and calls `progress` after each step. The next round continues where this one stopped. */
  async run(progress) {
    const namesMax = this.examined + SEARCH_NAMES_MAX;
    Object.assign(this, { running: true, error: null });
    for (let lists = 0; lists < SEARCH_LISTS_MAX && this.examined < namesMax; lists += SEARCH_CONCURRENCY) {
      if (this.queue.length === 0 || this.matches.length > MATCHES_MAX || this.canceled || this.error) {
        break;
      }
      progress();
      await Promise.all(this.queue.splice(0, SEARCH_CONCURRENCY).map((path) => this.visit(path)));
    }
    this.matches.sort(COLLATOR.compare);
    this.running = false;
    progress();
  }

  async visit(path) {
    try {
      const { children, omitted } = await listChildren(path);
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
      } else if (error.status !== 404) { // A znode that was deleted in the meantime hides nothing.
        this.queue.unshift(path);
        this.error = error;
      }
    }
  }
}
