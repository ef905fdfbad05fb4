/** Creates, edits and deletes znodes. A change is rejected if the znode is no longer the one that the operator saw. */

import { useState } from './lib/hooks.js';
import { Command, html } from './components.js';
import { ChangeButton, Confirmation } from './confirmation.js';
import { useDialog } from './dialog.js';
import { Difference, difference } from './diff.js';
import {
  bytes,
  childPath,
  decoded,
  formsOf,
  hasTrailingBreak,
  parentPath,
  readable,
  text,
  withVisibleBreak,
  withoutTrailingBreak,
  word,
} from './format.js';
import { useOperator } from './operator.js';
import { usePage } from './pages.js';

/** The preview is recomputed after each keystroke, which would be slow with more data. */
const BYTES_MAX = 64 * 1024;

/** A command line with more data would fill the dialog. */
const SHELL_CHARS_MAX = 200;
const ABSENT = { modified_zxid: '0x0', data: null };

/** A text area has only line feeds, so the data gets its line separators back. */
const encoded = (value, original) =>
  new TextEncoder().encode(original.includes('\r\n') ? value.replaceAll('\n', '\r\n') : value);
const lines = (value) => value.replace(/\r\n?/g, '\n');
const textOf = (znode) => text(decoded(znode.data) ?? new Uint8Array());
const deleteCommand = ({ path, version }) => `delete -v ${word(version)} ${word(path)}`;
const setCommand = (path, version, value) => `set -v ${word(version)} -- ${word(path)} ${word(value)}`;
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
export function Actions({ znode, select }) {
  const { ensemble, reload } = usePage();
  const dialog = useDialog();
  const { path } = znode;
  const parent = parentPath(path);
  const openEditor = (draft, done) =>
    dialog.open(html`<${Editor} ensemble=${ensemble} initialDraft=${draft} done=${done} />`);
  const edit = () => openEditor({ path, base: znode, value: lines(textOf(znode)) }, reload);
  const addChild = () => openEditor({ parent: path, name: '', base: ABSENT, value: '' }, select);
  const remove = () => ({ ...deletion(ensemble, znode), done: () => select(parent) });
  const obstacles = obstaclesOf(znode);
  const unless = (obstacle) => ({ disabled: Boolean(obstacle), title: obstacle || null });
  return html`
    <div class="row">
      <button type="button" ...${unless(obstacles.edit)} onClick=${edit}>Edit…</button>
      <button type="button" ...${unless(obstacles.addChild)} onClick=${addChild}>Add child…</button>
      <${ChangeButton} ...${unless(obstacles.remove)} question=${remove}>Delete…<//>
    </div>`;
}

/** Returns for each action why it is impossible, if it is. */
function obstaclesOf(znode) {
  const { path, child_count: children, data_length: length, session_id: session } = znode;
  return {
    edit:
      (length > BYTES_MAX || !isEditable(znode)) &&
      `Only plain text of up to ${bytes(BYTES_MAX)} can be edited here. Use baton set.`,
    addChild: session && 'An ephemeral znode cannot have children.',
    remove:
      (children > 0 && 'It has children. Use baton deleteall.') || (path === '/' && 'The root cannot be deleted.'),
  };
}

/** What a server's console shows instead of the buttons. */
export function ChangeCommands({ znode }) {
  const { ensemble } = usePage();
  const command = (words) => html`<${Command} text=${ensemble.shell(words)} />`;
  return html`
    <details>
      <summary>Change this znode</summary>
      ${command(setCommand(znode.path, znode.version, 'DATA'))}
      ${!znode.session_id && command(`create ${word(childPath(znode.path, 'NAME'))} DATA`)}
      ${znode.child_count === 0 && command(deleteCommand(znode))}
    </details>`;
}

const BreakNotice = ({ children }) => html`
  <div class="notice warning">
    <p>This value ends with a line break (↵), which applications read as part of it.</p>
    ${children}
  </div>`;

/** Warns if a znode has a one-line value that ends with a line break, and offers to remove that. */
export function TrailingBreak({ znode }) {
  const { ensemble, reload } = usePage();
  const dialog = useDialog();
  const original = textOf(znode);
  if (original === null || !hasTrailingBreak(original)) {
    return null;
  }
  const { path, version } = znode;
  const value = withoutTrailingBreak(original);
  const edit = () =>
    dialog.open(html`<${Editor} ensemble=${ensemble} initialDraft=${{ path, base: znode, value }} done=${reload} />`);
  const remedy = ensemble.supports('write_znode')
    ? html`<p><button type="button" onClick=${edit}>Remove the line break…</button></p>`
    : value.length < SHELL_CHARS_MAX && html`<${Command} text=${ensemble.shell(setCommand(path, version, value))} />`;
  return html`<${BreakNotice}>${remedy}<//>`;
}

/**
 * @param initialDraft the text as `value`, the znode that it replaces as `base`, and either the `path` of an existing
 *   znode or the `parent` and `name` of a new one
 * @param done called with the path after the change
 */
function Editor({ ensemble, initialDraft, done }) {
  const { api } = useOperator();
  const [draft, setDraft] = useState(initialDraft);
  const revise = (fields) => setDraft((last) => ({ ...last, ...fields }));
  const { parent, name, base, value } = draft;
  const path = parent ? childPath(parent, name) : draft.path;
  const original = textOf(base) ?? `(${bytes(base.data_length)} of binary data)`;
  const data = encoded(value, original);
  const unchanged = base !== ABSENT && lines(original) === value;
  const problem =
    (data.length > BYTES_MAX && `The data exceeds ${bytes(BYTES_MAX)}. Use baton set.`) ||
    (name?.includes('/') && 'A name cannot contain a slash.');
  const breaksJson = isJson(encoded(original, '')) && !isJson(data);

  const trim = () => revise({ value: withoutTrailingBreak(value) });
  const trimButton = html`<p><button type="button" onClick=${trim}>Remove the line break</button></p>`;

  // After a conflict, compare the draft with the other client's data, so that the operator can merge or overwrite it.
  const failed = async () => {
    const now = await api
      .read('znode', { path, children: false })
      .catch((error) => (error.status === 404 ? ABSENT : base));
    if (now.modified_zxid === base.modified_zxid) {
      return null;
    }
    if (parent) {
      return `${path} already exists.`;
    }
    revise({ base: now });
    return now === ABSENT
      ? `Another client has deleted ${path} in the meantime. Saving again recreates it.`
      : `Another client has changed ${path} in the meantime. Saving again overwrites that change. Check the preview.`;
  };

  return html`
    <${Confirmation} ...${writing(ensemble, draft, path, data)} disabled=${Boolean(problem) || unchanged || name === ''}
        done=${() => done(path)} failed=${failed}
        afterSignIn=${html`<${Editor} ensemble=${ensemble} initialDraft=${draft} done=${done} />`}>
      <${Fields} draft=${draft} revise=${revise} />
      ${problem && html`<p class="notice error">${problem}</p>`}
      ${hasTrailingBreak(value) && html`<${BreakNotice}>${trimButton}<//>`}
      ${breaksJson && html`<p class="notice warning">The data is no longer valid JSON.</p>`}
      ${!parent && html`<${Preview} before=${lines(original)} after=${value} unchanged=${unchanged} />`}
    <//>`;
}

function Fields({ draft: { parent, name, value }, revise }) {
  const input = (field) => (event) => revise({ [field]: event.target.value });
  const nameField = html`<input name="name" type="text" value=${name} onInput=${input('name')} />`;
  return html`
    ${parent && html`<label>Name, below ${parent} ${nameField}</label>`}
    <label>Data <textarea rows="8" spellcheck=${false} value=${value} onInput=${input('value')} /></label>`;
}

const Preview = ({ before, after, unchanged }) => html`
  <p class="quiet">${unchanged ? 'No changes yet.' : 'Preview:'}</p>
  ${!unchanged && html`<${Difference} rows=${difference(withVisibleBreak(before), withVisibleBreak(after))} />`}`;

function writing(ensemble, { parent, base, value }, path, data) {
  const isNew = base === ABSENT;
  return {
    title: parent ? 'Create a znode' : `Save ${path}`,
    consequences: isNew
      ? 'The new znode is persistent, and gets the ACL of its parent.'
      : `This replaces version ${base.version}. Clients that watch the znode see the change at once.`,
    shell:
      !isNew && value.length < SHELL_CHARS_MAX && ensemble.shell(setCommand(path, base.version, text(data) ?? value)),
    command: { name: 'write_znode', parameters: { path, modified_zxid: base.modified_zxid }, body: data },
  };
}

function deletion(ensemble, znode) {
  const { path, version, data_length: length, session_id: session } = znode;
  const rows = length > 0 && difference(readable(decoded(znode.data)), '');
  const danger = 'If it stands for a lock, the next client acquires it while the holder may still be running.';
  return {
    title: `Delete ${path}?`,
    children: rows && html`<${Difference} rows=${rows} />`,
    consequences: session
      ? `Session ${session} owns this znode. ${danger}`
      : `This deletes version ${version} with its ${bytes(length)} of data.`,
    shell: ensemble.shell(deleteCommand(znode)),
    command: { name: 'delete_znode', parameters: { path, modified_zxid: znode.modified_zxid } },
  };
}
