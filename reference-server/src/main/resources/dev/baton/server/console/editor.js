/** Creates, edits and deletes znodes. A change is rejected if the znode is no longer the one that the operator saw. */

import { Component } from './lib/preact.js';
import { read } from './api.js';
import { Command, html } from './components.js';
import { difference, showDifference } from './diff.js';
import { bytes, decoded, formsOf, text, word } from './format.js';
import { Confirmation, confirmChange, open } from './identity.js';
import { childPath } from './znodes.js';

/** The preview is recomputed after each keystroke, which would be slow with more data. */
const BYTES_MAX = 64 * 1024;

/** A command line with more data would fill the dialog. */
const SHELL_CHARS_MAX = 200;
const ABSENT = { modified_zxid: '0x0', data: null };

/** A text area has only line feeds, so the data gets its line separators back. */
const encoded = (value, original) => new TextEncoder().encode(original.includes('\r\n') ? value.replaceAll('\n', '\r\n') : value);
const lines = (value) => value.replace(/\r\n?/g, '\n');
const textOf = (znode) => text(decoded(znode.data) ?? new Uint8Array());
const deleteCommand = ({ path, version }) => `baton delete -v ${version} ${word(path)}`;
const isJson = (data) => 'JSON' in formsOf(data);

/** Returns whether saving a znode's text would keep each of its bytes. */
function isEditable(znode) {
  const original = textOf(znode);
  return original !== null && encoded(lines(original), original).join() === (decoded(znode.data) ?? []).join();
}

/**
 * The buttons for a znode.
 * @param select opens the znode at a path
 */
export function Actions({ znode, reload, select }) {
  const { path, child_count: children, data_length: length, session_id: session } = znode;
  const parent = path.slice(0, path.lastIndexOf('/')) || '/';
  const button = (label, obstacle, action) => html`
    <button type="button" disabled=${Boolean(obstacle)} title=${obstacle || null} onClick=${action}>${label}</button>`;
  // The draft is kept outside the dialog, so that it survives signing in.
  const edit = (draft, done) => open(html`<${Editor} draft=${draft} done=${done} />`);
  return html`
    <div class="row">
      ${button('Edit…', (length > BYTES_MAX || !isEditable(znode)) && `Only plain text of up to ${bytes(BYTES_MAX)} can be edited here. Use baton set.`,
        () => edit({ path, base: znode, value: lines(textOf(znode)) }, reload))}
      ${button('Add child…', session && 'An ephemeral znode cannot have children.',
        () => edit({ parent: path, name: '', base: ABSENT, value: '' }, select))}
      ${button('Delete…', (children > 0 && 'It has children. Use baton deleteall.') || (path === '/' && 'The root cannot be deleted.'),
        () => remove(znode, () => select(parent)))}
    </div>`;
}

/** What a server's console shows instead of the buttons. */
export const changeCommands = (znode) => html`
  <details>
    <summary>Change this znode</summary>
    <${Command} text="baton set -v ${znode.version} ${word(znode.path)} DATA" />
    ${!znode.session_id && html`<${Command} text="baton create ${word(childPath(znode.path, 'NAME'))} DATA" />`}
    ${znode.child_count === 0 && html`<${Command} text=${deleteCommand(znode)} />`}
  </details>`;

class Editor extends Component {
  /** After a conflict, compares the draft with the other client's data, so that the operator can merge or overwrite it. */
  async failed(path) {
    const { draft } = this.props;
    const now = await read('znode', { path, children: false }).catch((error) => (error.status === 404 ? ABSENT : draft.base));
    if (now.modified_zxid === draft.base.modified_zxid) {
      return null;
    }
    if (draft.parent) {
      return `${path} already exists.`;
    }
    draft.base = now;
    this.forceUpdate();
    return `Another client has ${now === ABSENT ? 'deleted' : 'changed'} ${path} in the meantime. Check the preview, which now starts from that change.`;
  }

  render({ draft, done }) {
    const { parent, name, base, value } = draft;
    const path = parent ? childPath(parent, name) : draft.path;
    const original = textOf(base) ?? `(${bytes(base.data_length)} of binary data)`;
    const data = encoded(value, original);
    const rows = difference(lines(original), value);
    const unchanged = base !== ABSENT && lines(original) === value;
    const problem = (data.length > BYTES_MAX && `The data exceeds ${bytes(BYTES_MAX)}. Use baton set.`)
      || (name?.includes('/') && 'A name cannot contain a slash.');
    const input = (field) => (event) => {
      draft[field] = event.target.value;
      this.forceUpdate();
    };
    return html`
      <${Confirmation} title=${parent ? 'Create a znode' : `Save ${path}`} disabled=${Boolean(problem) || unchanged || name === ''}
        consequences=${base === ABSENT ? 'The new znode is persistent, and gets the ACL of its parent.'
          : `This replaces version ${base.version}. Clients that watch the znode see the change at once.`}
        shell=${base !== ABSENT && value.length < SHELL_CHARS_MAX && `baton set -v ${base.version} -- ${word(path)} ${word(text(data) ?? value)}`}
        command=${{ name: 'write_znode', parameters: { path, modified_zxid: base.modified_zxid }, body: data }}
        done=${() => done(path)} failed=${() => this.failed(path)}>
        ${parent && html`<label>Name, below ${parent} <input name="name" type="text" value=${name} onInput=${input('name')} /></label>`}
        <label>Data <textarea rows="8" spellcheck=${false} value=${value} onInput=${input('value')} /></label>
        ${problem && html`<p class="notice error">${problem}</p>`}
        ${isJson(encoded(original, '')) && !isJson(data) && html`<p class="notice warning">The data is no longer valid JSON.</p>`}
        ${!parent && html`<p class="quiet">${unchanged ? 'No changes yet.' : 'Preview:'}</p>${!unchanged && showDifference(rows)}`}
      <//>`;
  }
}

function remove(znode, done) {
  const { path, version, data_length: length, session_id: session } = znode;
  confirmChange({
    title: `Delete ${path}?`,
    children: length > 0 && showDifference(difference(Object.values(formsOf(decoded(znode.data)))[0](), '')),
    consequences: session ? `Session ${session} owns this znode. If it stands for a lock, the next client acquires it while the holder may still be running.`
      : `This deletes version ${version} with its ${bytes(length)} of data.`,
    shell: deleteCommand(znode),
    command: { name: 'delete_znode', parameters: { path, modified_zxid: znode.modified_zxid } },
    done,
  });
}
