/** Prompts the operator for confirmation of changes. */

import { useState } from './lib/hooks.js';
import { Command, Facts, html } from './components.js';
import { useDialog } from './dialog.js';
import { SignIn } from './identity.js';
import { useOperator } from './operator.js';
import { usePage } from './pages.js';

/**
 * A button that asks for confirmation of a change. Any other properties become attributes of the button.
 * @param question returns the properties of the `Confirmation`. By default, the page reloads after the change, and
 *   also if it fails, because the page may have been out of date
 */
export function ChangeButton({ question, children, ...attributes }) {
  const { reload } = usePage();
  const dialog = useDialog();
  const open = () => dialog.open(html`<${Confirmation} done=${reload} failed=${reload} ...${question()} />`);
  return html`<button type="button" ...${attributes} onClick=${open}>${children}</button>`;
}

/**
 * Explains a change in the dialog, and makes it if the operator confirms.
 * @param question.title a short question
 * @param question.facts name-value pairs that describe what the change affects
 * @param question.children further content, such as the fields of a form
 * @param question.consequences what happens, in one or two sentences
 * @param question.shell the same change as a command line, if there is one
 * @param question.command the `name`, `parameters` and `body` of the admin command, and a `report` on its result
 * @param question.done called after the change
 * @param question.disabled whether the fields of a form are invalid
 * @param question.failed may return a better message for a failure
 * @param question.afterSignIn what the dialog returns to after the operator has signed in, if not to this question
 */
export function Confirmation(question) {
  const { title, facts, children, consequences, shell, command, done, disabled, failed, afterSignIn } = question;
  const { operator, api } = useOperator();
  const dialog = useDialog();
  const [{ sent, answer, failure, denied }, setProgress] = useState({});
  const execute = async () => {
    setProgress({ sent: true });
    try {
      const result = await api.change(command.name, command.parameters, command.body);
      setProgress({ sent: true, answer: `Done. ${command.report?.(result) ?? ''}` });
      done();
    } catch (error) {
      setProgress({ failure: (await failed?.()) ?? error.message, denied: error.denied });
    }
  };
  const resume = () => dialog.open(afterSignIn ?? html`<${Confirmation} ...${question} />`);
  const signIn = () => dialog.open(html`<${SignIn} done=${resume} />`);
  const executeButton = html`
    <button type="button" class="danger" disabled=${sent || disabled} onClick=${execute}>
      ${title.replace(/\?$/, '')}
    </button>`;
  const signInButton = html`<button type="button" onClick=${signIn}>Sign in to make this change…</button>`;
  const status = failure ?? answer ?? (sent && 'Waiting for the server…');
  return html`
    <h2>${title}</h2>
    ${facts && html`<${Facts} pairs=${facts} />`}
    <fieldset disabled=${sent}>${children}</fieldset>
    <p>${consequences}</p>
    ${shell && html`<p class="quiet">Equivalent command:</p><${Command} text=${shell} />`}
    <p role="status" class=${failure ? 'notice error' : null}>${status}</p>
    <div class="row">
      ${operator.changes && !answer && executeButton}
      ${(!operator.changes || denied) && signInButton}
      <button type="button" onClick=${dialog.close}>Close</button>
    </div>`;
}
