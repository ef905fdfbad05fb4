/** Shows the data tree with a search on the left, and the selected znode with its history on the right. */

import { useMemo } from '../lib/hooks.js';
import { createRef } from '../lib/preact.js';
import { CommandError } from '../api.js';
import { sessionLink } from '../clients.js';
import { Command, Facts, html, when } from '../components.js';
import { Actions, ChangeCommands, TrailingBreak } from '../editor.js';
import { bytes, decoded, formsOf, number, parentPath, word } from '../format.js';
import { History, loadHistory } from '../history.js';
import { Failure } from '../identity.js';
import { useOperator } from '../operator.js';
import { usePage } from '../pages.js';
import { NO_SEARCH, SearchPanel } from '../search.js';
import { TreeView } from '../treeview.js';
import { TreeModel, lineage, treeLink } from '../znodes.js';

const PERMISSIONS = { read: 1, write: 2, create: 4, delete: 8, admin: 16 };

/** Each refresh reloads at most this many of the expanded znodes in view. */
const REFRESHED_MAX = 20;

export const initialState = () => ({
  tree: new TreeModel(),
  revealed: null,
  // A ref, because scrolling the tree must not render the selected znode's data again.
  rowsInView: createRef(),
  lastHistory: null,
  format: null,
  ...NO_SEARCH,
});

export async function load({ api, ensemble, parameters, state }) {
  const path = lineage(parameters.path ?? '/').at(-1);
  const [znode, applyToTree] = await Promise.all([loadZnode(api, path), loadTree(api, path, state)]);
  const wantsHistory = parameters.history !== undefined && !znode.error && ensemble.supports('history');
  const history = wantsHistory ? await loadHistory(api, ensemble, znode, state.lastHistory) : null;
  const isOrphan = Boolean(history && znode.missing && (await loadZnode(api, parentPath(path))).missing);
  const lastHistory = history?.versions ? history : state.lastHistory;
  const changes = ({ tree }) => ({ tree: applyToTree(tree), revealed: path, lastHistory });
  return { znode, history: history && { ...history, isOrphan }, changes };
}

async function loadZnode(api, path) {
  try {
    return await api.read('znode', { path, children: false });
  } catch (error) {
    // The rest of the tree is still useful if this znode is missing or protected, or if its path is too long for a URL.
    if (error instanceof CommandError && (error.status === 400 || error.status === 404 || error.denied)) {
      return error.status === 404 ? { path, missing: true } : { path, error };
    }
    throw error;
  }
}

function loadTree(api, path, { tree, revealed, rowsInView }) {
  // Reveal a znode only when it is selected, so that the operator can collapse its ancestors afterwards.
  if (path !== revealed) {
    return tree.reveal(api, path);
  }
  const inView = (rowsInView.current ?? []).flatMap((row) => [row.parent, row.path]);
  const paths = new Set([path, ...inView].filter((one) => tree.isExpanded(one)));
  return tree.refresh(api, [...paths].slice(0, REFRESHED_MAX));
}

function goTo(path) {
  location.hash = treeLink(path);
}

export const View = ({ znode, history }) => html`
  <h1>Tree</h1>
  <div class="tree">
    <section aria-label="Browse">
      <${SearchPanel} selected=${znode.path} />
      <${Tree} selected=${znode.path} />
    </section>
    <section aria-label="Selected znode">
      <h2><${Breadcrumbs} path=${znode.path} /></h2>
      <${Znode} znode=${znode} />
      <${HistoryOrLink} znode=${znode} history=${history} />
    </section>
  </div>`;

function Tree({ selected }) {
  const { api } = useOperator();
  const { state, update } = usePage();
  const rows = useMemo(() => state.tree.rows(), [state.tree]);
  const change = (apply) => update(({ tree }) => ({ tree: apply(tree) }));
  const toggle = async ({ path, expanded }) => {
    if (expanded) {
      change((tree) => tree.collapse(path));
    } else {
      change((tree) => tree.expand(path));
      change(await state.tree.expand(path).refresh(api, [path]));
    }
  };
  const select = (row) => {
    if (row.path !== selected) {
      goTo(row.path);
    } else if (row.expandable) {
      toggle(row);
    }
  };
  const showAll = (row) => change((tree) => tree.showAll(row.parent));
  return html`
    <${TreeView} rows=${rows} selected=${selected} select=${select} toggle=${toggle} showAll=${showAll}
      rowsInView=${state.rowsInView} />`;
}

function Breadcrumbs({ path }) {
  return lineage(path).map((ancestor, i) => {
    const name = ancestor.slice(ancestor.lastIndexOf('/') + 1) || '/';
    return html`${i > 1 ? ' / ' : ' '}<a class="part" href=${treeLink(ancestor)}>${name}</a>`;
  });
}

function Znode({ znode }) {
  const { ensemble } = usePage();
  const canWrite = ensemble.supports('write_znode');
  if (znode.error) {
    return html`<${Failure} error=${znode.error} />`;
  }
  if (znode.missing) {
    return html`<p>This znode does not exist.</p>`;
  }
  return html`
    ${canWrite && html`<${Actions} znode=${znode} select=${goTo} />`}
    <${Data} znode=${znode} />
    <${TrailingBreak} znode=${znode} />
    <${Facts} pairs=${factsOf(znode)} />
    <${Command} text=${ensemble.shell(`get -s ${word(znode.path)}`)} />
    ${!canWrite && html`<${ChangeCommands} znode=${znode} />`}`;
}

function Data({ znode }) {
  const { state, update } = usePage();
  const data = decoded(znode.data);
  const formats = data && data.length > 0 ? formsOf(data) : {};
  const chosen = state.format in formats ? state.format : Object.keys(formats)[0];
  const button = (format) => html`
    <button type="button" aria-pressed=${String(format === chosen)} onClick=${() => update({ format })}>
      ${format}
    </button>`;
  return html`
    <div class="row">
      <span class="quiet">${data === null ? 'No data' : `Data: ${bytes(znode.data_length)}`}</span>
      ${Object.keys(formats).map(button)}
    </div>
    ${chosen && html`<pre tabindex="0">${formats[chosen]()}</pre>`}`;
}

/** The root and the znodes below /zookeeper have always existed. Their timestamps are 0, which is not a date. */
function factsOf(znode) {
  const modified = html`${when(znode.modified)} · version ${znode.version} · zxid ${znode.modified_zxid}`;
  const created = html`${when(znode.created)} · zxid ${znode.created_zxid}`;
  const owner = html`<a href=${sessionLink(znode.session_id)}>session ${znode.session_id}</a>`;
  return [
    ['Modified', znode.modified === 0 ? 'never' : modified],
    ['Created', znode.created === 0 ? 'with the ensemble' : created],
    ['Children', `${number(znode.child_count)} · last changed at zxid ${znode.children_zxid}`],
    ['Ephemeral', znode.session_id ? html`yes, owned by ${owner}` : 'no'],
    ['ACL', znode.acl.map((entry) => html`<${AclEntry} entry=${entry} />`)],
  ];
}

function AclEntry({ entry: { scheme, id, perms } }) {
  const granted = Object.keys(PERMISSIONS).filter((name) => perms & PERMISSIONS[name]);
  return html`<div>${scheme}:${id} can ${granted.join(', ')}</div>`;
}

function HistoryOrLink({ znode, history }) {
  const { path, error } = znode;
  const { ensemble, parameters } = usePage();
  if (history) {
    return html`<${History} history=${history} znode=${znode} chosen=${parameters.history} />`;
  }
  return ensemble.supports('history') && !error && html`<p><a href="${treeLink(path)}&history">Show history</a></p>`;
}
