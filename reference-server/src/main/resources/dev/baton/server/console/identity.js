/** Prompts the operator for credentials, and for confirmation of changes. */

import { Component, render } from './lib/preact.js';
import { change, operator, verify } from './api.js';
import { Command, facts as list, html } from './components.js';

const dialog = document.getElementById('dialog');

/** Encodes text in UTF-8 with one character for each byte, because a browser sends only such characters in a header. */
const headerText = (text) => String.fromCharCode(...new TextEncoder().encode(text));

/** The dialog's content, to which it returns after the operator has signed in. */
let shown = null;

export function open(content) {
  shown = content;
  render(null, dialog); // The new content must not inherit the state of the old one.
  render(content, dialog);
  dialog.showModal();
}

const close = () => dialog.close();

// Escape must not discard a draft.
dialog.addEventListener('cancel', (event) => dialog.querySelector('textarea:enabled') && event.preventDefault());

/** Opens the sign-in form, and calls `done` once the operator has signed in. */
export const askForIdentity = (done) => open(html`<${SignIn} done=${done} />`);

/** A server accepts any password, and a wrong one merely matches no ACL. So it looks like that of a user whom only some other znode names. */
const UNVERIFIED = 'The password is wrong, or this user is neither the super user nor an administrator in the ACL of the root znode.';

class SignIn extends Component {
  async submit(event) {
    event.preventDefault();
    const form = event.target;
    const { user, password, changes } = form.elements;
    const authorization = user.value || password.value ? headerText(`digest ${user.value || 'operator'}:${password.value}`) : null;
    const unverified = event.submitter?.name === 'anyway' && authorization !== null;
    const problem = authorization && !unverified && await verify(authorization).then((known) => !known && UNVERIFIED, (error) => error.message);
    if (problem) {
      this.setState({ problem });
    } else if (dialog.open && form.isConnected) { // The operator may have canceled meanwhile.
      Object.assign(operator, { authorization, unverified, changes: changes.checked });
      close();
      this.props.done();
    }
  }

  render(_, { problem }) {
    return html`
      <form onSubmit=${(event) => this.submit(event)}>
        <h2>Sign in</h2>
        <p>The ensemble's ACLs determine what you can see and change. Changes through a server require the ADMIN permission on the root znode.${' '}
          From another machine, that ACL must name you explicitly, unless you are the super user.${' '}
          At localhost with the default ACL, leave both fields empty.</p>
        <label>User <input name="user" type="text" autocomplete="username" /></label>
        <label>Password <input name="password" type="password" autocomplete="current-password" /></label>
        <label><input name="changes" type="checkbox" defaultChecked=${operator.changes} /> Allow changes in this tab</label>
        ${problem && html`<p role="alert" class="notice error">${problem}</p>`}
        <div class="row">
          <button type="submit">Sign in</button>
          ${problem && html`<button type="submit" name="anyway">Continue unverified</button>`}
          <button type="button" onClick=${close}>Cancel</button>
        </div>
      </form>`;
  }
}

/** Shows why a command failed. If permission was denied, it offers to sign in and then calls `retry`. */
export const Failure = ({ error, retry }) => html`
  <div class="notice error">
    <p>${error.message}</p>
    ${error.denied && html`<p><button type="button" onClick=${() => askForIdentity(retry)}>Sign in</button></p>`}
  </div>`;

/**
 * Explains a change and makes it if the operator confirms.
 * @param question.title a short question
 * @param question.facts name-value pairs that describe what the change affects
 * @param question.consequences what happens, in one or two sentences
 * @param question.shell the same change as a command line, if there is one
 * @param question.command the `name`, `parameters` and `body` of the admin command, and a `report` on its result
 * @param question.done called after the change
 */
export const confirmChange = (question) => open(html`<${Confirmation} ...${question} />`);

/**
 * The dialog of `confirmChange`. A form can also use it, with its fields as `children`. It then sets `disabled` while they are
 * invalid, and `failed` may return a better message for a failure.
 */
export class Confirmation extends Component {
  async execute() {
    const { command, done, failed } = this.props;
    this.setState({ sent: true, failure: null });
    try {
      const result = await change(command.name, command.parameters, command.body);
      this.setState({ answer: `Done. ${command.report?.(result) ?? ''}` });
      done?.();
    } catch (error) {
      this.setState({ failure: await failed?.() ?? error.message, denied: error.denied, sent: false });
    }
  }

  render({ title, facts, children, consequences, shell, disabled }, { sent, answer, failure, denied }) {
    const content = shown;
    return html`
      <h2>${title}</h2>
      ${facts && list(facts)}
      <fieldset disabled=${sent}>${children}</fieldset>
      <p>${consequences}</p>
      ${shell && html`<p class="quiet">Equivalent command:</p><${Command} text=${shell} />`}
      <p role="status" class=${failure ? 'notice error' : null}>${failure ?? answer ?? (sent && 'Waiting for the server…')}</p>
      <div class="row">
        ${operator.changes && !answer && html`
          <button type="button" class="danger" disabled=${sent || disabled} onClick=${() => this.execute()}>${title.replace(/\?$/, '')}</button>`}
        ${(!operator.changes || (failure && denied)) && html`
          <button type="button" onClick=${() => askForIdentity(() => open(content))}>Sign in to make this change…</button>`}
        <button type="button" onClick=${close}>Close</button>
      </div>`;
  }
}
