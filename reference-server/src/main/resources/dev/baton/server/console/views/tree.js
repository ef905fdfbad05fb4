/** Shows one znode with its children and its history. */

import { read } from '../api.js';
import { Command, Filter, facts, html, when } from '../components.js';
import { bytes, decoded, formsOf, number, word } from '../format.js';
import { loadHistory, showHistory } from '../history.js';

const CHILDREN_SHOWN = 300;
const PERMISSIONS = [[1, 'read'], [2, 'write'], [4, 'create'], [8, 'delete'], [16, 'admin']];

let filter = '';
let format = null;
let last = null;

export async function load({ path = '/', history }) {
  let znode;
  try {
    znode = await loadZnode(path);
  } catch (error) {
    if (error.status !== 404) {
      throw error;
    }
    znode = { path, missing: true };
  }
  return { znode, history: history === undefined ? null : await loadHistory(znode) };
}

/** Loads the children again only after they have changed, because a znode can have 100,000 of them. */
async function loadZnode(path) {
  if (last?.path === path) {
    const znode = await read('znode', { path, children: false });
    if (znode.children_zxid === last.children_zxid) {
      last = { ...znode, children: last.children };
      return last;
    }
  } else {
    filter = '';
  }
  const znode = await read('znode', { path });
  // The server sends many children in parts, so that it can serve clients meanwhile.
  for (let left = znode.children_left; left > 0;) {
    const part = await read('znode', { path, skip: znode.children.length });
    znode.children.push(...part.children);
    left = part.children_left;
  }
  znode.children.sort((a, b) => (a.name < b.name ? -1 : 1));
  last = znode;
  return last;
}

const link = (path) => `#/tree?path=${encodeURIComponent(path)}`;
const childPath = (parent, name) => (parent === '/' ? `/${name}` : `${parent}/${name}`);

export const View = ({ znode, history, parameters, reload, redraw }) => html`
  <h1>Tree</h1>
  <p>${steps(znode.path)}</p>
  ${znode.missing ? html`<p>This znode does not exist.</p>` : html`
    <div class="tree">
      <section aria-label="Children">${children(znode, redraw)}</section>
      <section aria-label="Content">${content(znode, redraw)}</section>
    </div>`}
  ${history ? showHistory(history, znode, parameters.history, reload) : html`<p><a href="${link(znode.path)}&history">Show the history</a></p>`}`;

/** Links to all ancestors. */
function steps(path) {
  const names = path.split('/').filter(Boolean);
  return html`<a href=${link('/')}>/</a>${names.map((name, i) =>
    html`${i > 0 ? ' / ' : ' '}<a class="part" href=${link(`/${names.slice(0, i + 1).join('/')}`)}>${name}</a>`)}`;
}

function children(znode, redraw) {
  const found = znode.children.filter((child) => child.name.includes(filter));
  return html`
    <${Filter} hint="Filter ${number(znode.children.length)} children" value=${filter} changed=${(value) => { filter = value; redraw(); }} />
    <ul>${found.slice(0, CHILDREN_SHOWN).map((child) => html`
      <li key=${child.name}><a data-match href=${link(childPath(znode.path, child.name))}>
        <span>${child.name}</span>
        <span class="quiet">${child.ephemeral ? 'ephemeral' : child.child_count > 0 ? number(child.child_count) : ''}</span>
      </a></li>`)}
    </ul>
    ${found.length > CHILDREN_SHOWN && html`<p class="quiet">The list has the first ${CHILDREN_SHOWN}, and there are ${number(found.length - CHILDREN_SHOWN)} more. Type a part of the name.</p>`}
    ${found.length === 0 && html`<p class="quiet">${znode.children.length === 0 ? 'No children.' : 'No child matches.'}</p>`}`;
}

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

/** The root and the znodes below /zookeeper exist from the beginning. Their time is 0, which is no date. */
function factsOf(znode) {
  const acl = znode.acl.map((entry) =>
    `${entry.scheme}:${entry.id} may ${PERMISSIONS.filter(([bit]) => entry.perms & bit).map(([, name]) => name).join(', ')}`);
  return [
    ['Changed', znode.modified === 0 ? 'never' : html`${when(znode.modified)}, version ${znode.version}, zxid ${znode.modified_zxid}`],
    ['Created', znode.created === 0 ? 'with the ensemble' : html`${when(znode.created)}, zxid ${znode.created_zxid}`],
    ['Children', `${number(znode.child_count)}, last change at zxid ${znode.children_zxid}`],
    ['Lives with', znode.session_id ? `session ${znode.session_id}` : 'no session (persistent)'],
    ['ACL', acl.map((line) => html`<div>${line}</div>`)],
  ];
}
