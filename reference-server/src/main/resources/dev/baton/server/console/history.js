/** Shows the changes to a znode that are still in the server's log, and commands that restore earlier versions. */

import { CommandError, unlessRefused } from './api.js';
import { loadSessions, sessionLink } from './clients.js';
import { Command, html, when } from './components.js';
import { Difference, difference } from './diff.js';
import { counted, decoded, parentPath, readable, word } from './format.js';
import { usePage } from './pages.js';
import { treeLink } from './znodes.js';

const LINES_SHOWN = 40;
const VERBS = {
  create: 'Created',
  setData: 'Data changed',
  setAcl: 'ACL changed',
  delete: 'Deleted',
  closeSession: 'Deleted when its session closed',
};

/**
 * Loads a znode's history. It is reloaded only after the znode has changed, because the server has to search its log
 * files.
 * @param znode the response to the `znode` command, or just the path if the znode does not exist
 * @param last the history that was loaded last, or null
 */
export async function loadHistory(api, ensemble, znode, last) {
  const key = [znode.path, znode.modified_zxid, znode.acl_version, znode.created_zxid].join(' ');
  if (last?.key === key) {
    return last;
  }
  try {
    const [history, sessions] = await Promise.all([
      api.read('history', { path: znode.path }),
      unlessRefused(loadSessions(api, ensemble)),
    ]);
    const versions = versionsOf(history, sessions?.byId ?? new Map());
    markEphemeral(versions, znode);
    // The member's log can lag slightly behind its memory. Cache the history only once it includes the latest change.
    const complete = znode.modified_zxid
      ? versions.some((version) => version.zxid === znode.modified_zxid)
      : !versions[0]?.exists;
    return { ...history, versions, key: complete ? key : null };
  } catch (error) {
    if (!(error instanceof CommandError) || error.status === 0) {
      throw error;
    }
    return { problem: error.message };
  }
}

/**
 * Returns the znode's versions, newest first. Each has its own data and that of the previous version. `at` is the
 * transaction after which the znode had this version.
 */
function versionsOf({ before, before_zxid: at, changes }, sessions) {
  const versions = before ? [{ ...before, at, exists: true, data: decoded(before.data) }] : [];
  for (const change of changes) {
    const previous = versions.at(-1);
    const writes = change.operation === 'create' || change.operation === 'setData';
    const exists = !['delete', 'closeSession'].includes(change.operation);
    versions.push({
      ...change,
      at: change.zxid,
      exists,
      data: writes ? decoded(change.data) : exists ? (previous?.data ?? null) : null,
      previous: previous?.data ?? null,
      session: sessions.get(change.session_id),
    });
  }
  return versions.reverse();
}

/**
 * Marks the versions that belong to an ephemeral znode. A path can have had several znodes. The creation of each says
 * what it was, but may be older than the history, in which case its end or its current owner can tell.
 */
function markEphemeral(versions, znode) {
  let life = [];
  for (const version of versions) {
    life.push(version);
    if (version.operation === 'create' || version === versions.at(-1)) {
      const isOwned = life[0] === versions[0] && Boolean(znode.session_id);
      const ephemeral = isOwned || life.some((one) => one.ephemeral || one.operation === 'closeSession');
      for (const one of life) {
        one.ephemeral = ephemeral;
      }
      life = [];
    }
  }
}

/** Returns why `baton undo` could not restore a version, or null if it can. */
function obstacleTo(version, { path, session_id: owner }, { isOrphan }) {
  if (/^\/zookeeper(\/|$)/.test(path)) {
    return "The server's own znodes cannot be restored.";
  }
  if (version.ephemeral || owner) {
    return 'Ephemeral znodes cannot be restored.';
  }
  const parent = parentPath(path);
  return isOrphan ? html`Restore <a href="${treeLink(parent)}&history">${parent}</a> first: it does not exist.` : null;
}

/**
 * Shows a history below its znode.
 * @param chosen zxid of the change selected in the URL, or an empty string
 */
export function History({ history, znode, chosen }) {
  const { path } = znode;
  if (history.problem) {
    return html`
      <h2>History</h2>
      <p>${history.problem}</p>
      <p class="quiet">On a member's machine, this command reads the history from its files:</p>
      <${Command} text="baton log blame ${word(path)} --from /var/lib/zookeeper" />`;
  }
  const { versions, older_changes: older } = history;
  const item = (version, i) => html`
    <li aria-current=${version.zxid === chosen ? 'true' : null}>
      <${Origin} version=${version} path=${path} />
      <div>
        <div><${Content} version=${version} /></div>
        ${i > 0 && version.exists && html`<${Restore} version=${version} znode=${znode} history=${history} />`}
      </div>
    </li>`;
  return html`
    <h2>History</h2>
    ${versions.length === 0 && html`<p>This member's log contains no changes to this znode.</p>`}
    <ol class="history">${versions.map(item)}</ol>
    ${older > 0 && html`<p class="quiet">${counted(older, 'older change')} not shown.</p>`}
    <${Command} text="baton log blame ${word(path)} ${from(history)}" />`;
}

/** Shows how, when and by whom a version was made. */
const Origin = ({ version, path }) => html`
  <div>
    <div>
      ${VERBS[version.operation] ?? 'Earlier state'}
      ${version.time > 0 && html`<div>${when(version.time)}</div>`}
      <div><a href="${treeLink(path)}&history=${version.zxid}">${version.zxid}</a></div>
    </div>
    <div class="quiet">${author(version)}</div>
  </div>`;

function Restore({ version, znode, history }) {
  const { ensemble } = usePage();
  const obstacle = obstacleTo(version, znode, history);
  if (obstacle) {
    return html`<p class="quiet">${obstacle}</p>`;
  }
  const command = `undo ${word(znode.path)} --at ${word(version.at)} --no-children ${from(history)}`;
  return html`
    <details>
      <summary>Restore this version</summary>
      <p class="quiet">Run this on a member's machine. It restores the data and the ACL.</p>
      <${Command} text=${ensemble.shell(command)} />
    </details>`;
}

/** Returns the options that point to this member's files. */
const from = ({ data_dir: data, data_log_dir: logs }) =>
  `--from ${word(data)}${logs === data ? '' : ` --from-logs ${word(logs)}`}`;

function author({ session_id: id, session, operation }) {
  if (!operation) {
    return 'from before the oldest change shown';
  }
  if (id === undefined) {
    return 'The session is visible only with all permissions on the root znode.';
  }
  if (!session) {
    return id ? `session ${id}` : 'the server';
  }
  return html`${session.client && html`<div>${session.client}</div>`}<a href=${sessionLink(id)}>session ${id}</a>`;
}

/** Shows the diff against the previous version, or the full data of the first version. */
function Content({ version: { operation, data, previous, exists } }) {
  if (!exists || operation === 'setAcl') {
    return null;
  }
  if (operation !== 'setData' && data?.length) {
    return html`<pre>${readable(data)}</pre>`;
  }
  const rows = difference(readable(previous), readable(data));
  if (rows.every((row) => row.kind === 'gap')) {
    // The diff compares formatted data, which hides the whitespace of JSON and the end of a long hex dump.
    const same = data?.length === previous?.length && data?.every((byte, i) => byte === previous[i]);
    const note = same
      ? 'Data unchanged.'
      : 'The data differs only in whitespace, or beyond the part that the console shows.';
    return html`<span class="quiet">${data?.length ? note : 'No data.'}</span>`;
  }
  return html`<${Difference} rows=${rows} rowsMax=${LINES_SHOWN} />`;
}
