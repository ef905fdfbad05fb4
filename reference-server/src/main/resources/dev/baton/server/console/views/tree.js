/** Shows the data tree with a search on the left, and the selected znode with its history on the right. */

import { CommandError, read } from '../api.js';
import { Command, breakable, facts, html, when } from '../components.js';
import { Actions, changeCommands } from '../editor.js';
import { supports } from '../ensemble.js';
import { bytes, counted, decoded, formsOf, number, word } from '../format.js';
import { loadHistory, showHistory } from '../history.js';
import { Failure } from '../identity.js';
import { TreeView } from '../treeview.js';
import { MATCHES_MAX, Search, TreeModel, lineage } from '../znodes.js';

const PERMISSIONS = [[1, 'read'], [2, 'write'], [4, 'create'], [8, 'delete'], [16, 'admin']];
const DENIED_SHOWN = 3;

/** Each refresh reloads at most this many of the expanded znodes in view. */
const REFRESHED_MAX = 20;

const tree = new TreeModel();
let revealed = null;
let rowsInView = [];
let format = null;
const query = { text: '', inSubtree: false };
let search = null;

export async function load({ path: given = '/', history }) {
  const path = lineage(given).at(-1);
  const [znode] = await Promise.all([loadZnode(path), loadTree(path)]);
  const wantsHistory = history !== undefined && !znode.error && supports('history');
  return { znode, history: wantsHistory ? await loadHistory(znode) : null };
}

async function loadZnode(path) {
  try {
    return await read('znode', { path, children: false });
  } catch (error) {
    // The rest of the tree is still useful if this znode is missing or protected, or if its path is too long for a URL.
    if (error instanceof CommandError && (error.status === 400 || error.status === 404 || error.denied)) {
      return error.status === 404 ? { path, missing: true } : { path, error };
    }
    throw error;
  }
}

async function loadTree(path) {
  // Reveal a znode only when it is selected, so that the operator can collapse its ancestors afterwards.
  if (path !== revealed) {
    await tree.reveal(path);
    revealed = path;
    return;
  }
  const paths = new Set([path, ...rowsInView.flatMap((row) => [row.parent, row.path])].filter((one) => tree.branches.has(one)));
  await Promise.all([...paths].slice(0, REFRESHED_MAX).map((one) => tree.refresh(one)));
}

const link = (path) => `#/tree?path=${encodeURIComponent(path)}`;

export function View({ znode, history, parameters, reload, redraw }) {
  const toggle = async ({ path, expanded }) => {
    if (expanded) {
      tree.collapse(path);
    } else {
      tree.expand(path);
      redraw();
      await tree.refresh(path);
    }
    redraw();
  };
  const select = (row) => {
    if (row.path !== znode.path) {
      location.hash = link(row.path);
    } else if (row.expandable) {
      toggle(row);
    }
  };
  const showAll = (row) => {
    tree.showAll(row.parent);
    redraw();
  };
  return html`
    <h1>Tree</h1>
    <div class="tree">
      <section aria-label="Browse">
        ${searchForm(znode.path, redraw)}
        <div role="status" class="outcome">${search && outcome(redraw)}</div>
        ${search?.matches.length > 0 && html`
          <ul class="matches" aria-label="Matches">${search.matches.slice(0, MATCHES_MAX).map((path) => html`
            <li key=${path}><a data-match href=${link(path)}>${breakable(path)}</a></li>`)}
          </ul>`}
        <${TreeView} key="tree" rows=${tree.rows()} selected=${znode.path} select=${select} toggle=${toggle} showAll=${showAll}
          inView=${(rows) => { rowsInView = rows; }} />
      </section>
      <section aria-label="Selected znode">
        <h2>${breadcrumbs(znode.path)}</h2>
        ${znode.error ? html`<${Failure} error=${znode.error} retry=${reload} />`
          : znode.missing ? html`<p>This znode does not exist.</p>`
            : !supports('write_znode') ? [content(znode, redraw), changeCommands(znode)]
              : [html`<${Actions} znode=${znode} reload=${reload} select=${(path) => { location.hash = link(path); }} />`, content(znode, redraw)]}
        ${history ? showHistory(history, znode, parameters.history)
          : supports('history') && !znode.error && html`<p><a href="${link(znode.path)}&history">Show history</a></p>`}
      </section>
    </div>`;
}

function searchForm(selected, redraw) {
  const edit = (change) => {
    Object.assign(query, change);
    if (search) {
      search.canceled = true;
      search = null;
    }
    redraw();
  };
  const submit = (event) => {
    event.preventDefault();
    const text = query.text.trim();
    edit({});
    if (text.startsWith('/')) {
      location.hash = link(query.text.trimStart()); // A trailing space is part of the znode's name.
    } else if (text) {
      search = new Search(text, query.inSubtree ? selected : '/');
      search.run(redraw);
    }
  };
  return html`
    <form role="search" class="search" onSubmit=${submit}>
      <input type="search" placeholder="Search names, or enter a /path" aria-label="Search names, or enter a path" value=${query.text}
        onInput=${(event) => edit({ text: event.target.value })} />
      <button type="submit">Search</button>
      <label><input type="checkbox" checked=${query.inSubtree} onChange=${(event) => edit({ inSubtree: event.target.checked })} /> Only below the selected znode</label>
    </form>`;
}

/** Reports what the search found, and each reason why there could be more. */
function outcome(redraw) {
  const { text, root, matches, examined, queue, denied, omitted, rejected, running, error, complete } = search;
  if (running) {
    return html`<p class="quiet">Searching… ${counted(examined, 'znode')} so far.</p>`;
  }
  const capped = matches.length > MATCHES_MAX;
  const found = matches.length === 1 ? '1 match' : `${matches.length === 0 ? 'No' : number(matches.length)} matches`;
  return html`
    <p class="quiet">${found} in ${complete ? 'all' : 'the'} ${counted(examined, 'znode')} ${complete ? '' : 'searched '}below ${root}.${' '}
      ${capped && `Showing the first ${MATCHES_MAX}; try a longer search term.`}</p>
    ${!complete && html`
      <div class="notice warning">
        <p><strong>The search is incomplete.</strong></p>
        ${denied.length > 0 && html`
          <p>You do not have permission to list ${denied.slice(0, DENIED_SHOWN).join(', ')}${denied.length > DENIED_SHOWN && ` and ${number(denied.length - DENIED_SHOWN)} more`}.</p>`}
        ${omitted > 0 && html`<p>It skipped ${counted(omitted, 'znode')} in lists that are too long to load.</p>`}
        ${rejected > 0 && html`<p>It skipped ${counted(rejected, 'subtree')} that the server cannot list over HTTP.</p>`}
        ${queue.length > 0 && html`
          <p>${error ? error.message : 'It paused to limit the load on the server.'} ${counted(queue.length, 'subtree')} left to search.</p>
          ${!capped && html`<p><button type="button" onClick=${() => search.run(redraw)}>Continue searching</button></p>`}`}
        ${(queue.length > 0 || omitted > 0 || rejected > 0) && html`<p>This command has no limit: <code>baton find ${word(root)} --name ${word(`*${text}*`)}</code></p>`}
      </div>`}`;
}

const breadcrumbs = (path) => lineage(path).map((ancestor, i) =>
  html`${i > 1 ? ' / ' : ' '}<a class="part" href=${link(ancestor)}>${ancestor.slice(ancestor.lastIndexOf('/') + 1) || '/'}</a>`);

function content(znode, redraw) {
  const data = decoded(znode.data);
  const formats = data && data.length > 0 ? formsOf(data) : {};
  const chosen = format in formats ? format : Object.keys(formats)[0];
  return html`
    <div class="row">
      <span class="quiet">${data === null ? 'No data' : `Data: ${bytes(znode.data_length)}`}</span>
      ${Object.keys(formats).map((name) => html`
        <button type="button" aria-pressed=${String(name === chosen)} onClick=${() => { format = name; redraw(); }}>${name}</button>`)}
    </div>
    ${chosen && html`<pre tabindex="0">${formats[chosen]()}</pre>`}
    ${facts(factsOf(znode))}
    <${Command} text="baton get -s ${word(znode.path)}" />`;
}

/** The root and the znodes below /zookeeper have always existed. Their timestamps are 0, which is not shown as a date. */
function factsOf(znode) {
  const acl = znode.acl.map((entry) =>
    `${entry.scheme}:${entry.id} can ${PERMISSIONS.filter(([bit]) => entry.perms & bit).map(([, name]) => name).join(', ')}`);
  return [
    ['Modified', znode.modified === 0 ? 'never' : html`${when(znode.modified)} · version ${znode.version} · zxid ${znode.modified_zxid}`],
    ['Created', znode.created === 0 ? 'with the ensemble' : html`${when(znode.created)} · zxid ${znode.created_zxid}`],
    ['Children', `${number(znode.child_count)} · last changed at zxid ${znode.children_zxid}`],
    ['Ephemeral', znode.session_id ? `yes, owned by session ${znode.session_id}` : 'no'],
    ['ACL', acl.map((line) => html`<div>${line}</div>`)],
  ];
}
