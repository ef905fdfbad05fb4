/** Prompts the operator for credentials, and for confirmation of changes. */

import { Component, render } from './lib/preact.js';
import { change, operator } from './api.js';
import { Command, facts as list, html } from './components.js';

const dialog = document.getElementById('dialog');

/** Encodes text in UTF-8 with one character for each byte, because a browser sends only such characters in a header. */
const headerText = (text) => String.fromCharCode(...new TextEncoder().encode(text));

function open(content) {
  render(null, dialog); // The new content must not inherit the state of the old one.
  render(content, dialog);
  dialog.showModal();
}

const close = () => dialog.close();

/** Opens the sign-in form, and calls `done` once the operator has submitted it. */
export function askForIdentity(done) {
  const submit = (event) => {
    event.preventDefault();
    const { user, password, changes } = event.target.elements;
    operator.authorization = user.value || password.value ? headerText(`digest ${user.value || 'operator'}:${password.value}`) : null;
    operator.changes = changes.checked;
    close();
    done();
  };
  open(html`
    <form onSubmit=${submit}>
      <h2>Sign in</h2>
      <p>The ensemble's ACLs determine what you can see and change. Changes require the ADMIN permission on the root znode.${' '}
        From another machine, that ACL must name you explicitly, unless you are the super user.${' '}
        On the server's own machine with the default ACL, leave both fields empty.</p>
      <label>User <input name="user" type="text" autocomplete="username" /></label>
      <label>Password <input name="password" type="password" autocomplete="current-password" /></label>
      <label><input name="changes" type="checkbox" defaultChecked=${operator.changes} /> Allow changes in this tab</label>
      <div class="row"><button type="submit">Sign in</button><button type="button" onClick=${close}>Cancel</button></div>
    </form>`);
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
 * @param question.shell the same change as a command line
 * @param question.command the name and parameters of the admin command
 * @param question.done called after the change
 */
export const confirmChange = (question) => open(html`<${Confirmation} ...${question} />`);

class Confirmation extends Component {
  async execute() {
    const { command, done } = this.props;
    this.setState({ sent: true });
    try {
      const result = await change(command.name, command.parameters);
      this.setState({ answer: `Done. ${command.report?.(result) ?? ''}` });
      done?.();
    } catch (error) {
      this.setState({ answer: error.message, sent: false });
    }
  }

  render({ title, facts, consequences, shell }, { sent, answer }) {
    return html`
      <h2>${title}</h2>
      ${facts && list(facts)}
      <p>${consequences}</p>
      <p class="quiet">Equivalent command:</p>
      <${Command} text=${shell} />
      <p role="status">${answer}</p>
      <div class="row">
        ${operator.changes
          ? html`<button type="button" class="danger" disabled=${sent} onClick=${() => this.execute()}>${title.replace('?', '')}</button>`
          : html`<span class="quiet">To do this here, sign in and allow changes.</span>`}
        <button type="button" onClick=${close}>Close</button>
      </div>`;
  }
}
