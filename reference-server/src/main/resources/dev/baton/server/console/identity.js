/** Asks the operator who they are and whether they want to change something. */

import { Component, render } from './lib/preact.js';
import { change, operator } from './api.js';
import { Command, facts as list, html } from './components.js';

const dialog = document.getElementById('dialog');

function open(content) {
  render(null, dialog); // The new content must not inherit the state of the old one.
  render(content, dialog);
  dialog.showModal();
}

const close = () => dialog.close();

/** Opens the form for credentials. The function `done` runs after the operator has submitted it. */
export function askForIdentity(done) {
  const submit = (event) => {
    event.preventDefault();
    const { user, password, changes } = event.target.elements;
    operator.authorization = `digest ${user.value || 'operator'}:${password.value}`;
    operator.changes = changes.checked;
    close();
    done();
  };
  open(html`
    <form onSubmit=${submit}>
      <h2>Sign in</h2>
      <p>The ACLs of the ensemble decide what you may see and change. Changes need the permission ADMIN on the root znode.${' '}
        If the server is another machine, its ACL must name you, or you are the super user.</p>
      <label>User <input name="user" type="text" autocomplete="username" /></label>
      <label>Password <input name="password" type="password" autocomplete="current-password" /></label>
      <label><input name="changes" type="checkbox" defaultChecked=${operator.changes} /> Allow changes in this tab</label>
      <div class="row"><button type="submit">Sign in</button><button type="button" onClick=${close}>Cancel</button></div>
    </form>`);
}

/**
 * Explains a change and executes it if the operator confirms.
 * @param question.title a short question
 * @param question.facts pairs of a name and a value that say what the change concerns
 * @param question.consequences what happens, in one or two sentences
 * @param question.shell the same change as a command line
 * @param question.order name and parameters of the admin command; null if the servers do not have it
 * @param question.done runs after the change
 */
export const confirmChange = (question) => open(html`<${Confirmation} ...${question} />`);

class Confirmation extends Component {
  async execute() {
    const { order, done } = this.props;
    this.setState({ sent: true });
    try {
      const result = await change(order.name, order.parameters);
      this.setState({ answer: `Done. ${order.report?.(result) ?? ''}` });
      done?.();
    } catch (error) {
      this.setState({ answer: error.message, sent: false });
    }
  }

  render({ title, facts, consequences, shell, order }, { sent, answer }) {
    const hint = order ? 'Sign in and allow changes to do this here.' : 'The servers of this ensemble do not have this command. Use the command line.';
    return html`
      <h2>${title}</h2>
      ${facts && list(facts)}
      <p>${consequences}</p>
      <p class="quiet">The same on the command line:</p>
      <${Command} text=${shell} />
      <p role="status">${answer}</p>
      <div class="row">
        ${order && operator.changes
          ? html`<button type="button" class="danger" disabled=${sent} onClick=${() => this.execute()}>${title.replace('?', '')}</button>`
          : html`<span class="quiet">${hint}</span>`}
        <button type="button" onClick=${close}>Close</button>
      </div>`;
  }
}
