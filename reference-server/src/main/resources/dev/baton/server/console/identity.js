/** Prompts the operator for credentials. */

import { useState } from './lib/hooks.js';
import { verify } from './api.js';
import { html } from './components.js';
import { useDialog } from './dialog.js';
import { useOperator } from './operator.js';
import { usePage } from './pages.js';

const EXPLANATION =
  "The ensemble's ACLs determine what you can see and change." +
  ' Changes through a server require the ADMIN permission on the root znode.' +
  ' From another machine, you must be the super user, or named in that ACL on servers with protectRoot=true.' +
  ' At localhost with the default ACL, leave both fields empty.';

/**
 * A server accepts any password, and a wrong one merely matches no ACL. So it looks like that of a user whom only some
 * other znode names.
 */
const UNVERIFIED =
  'The password is wrong, or this user is neither the super user nor an administrator in the ACL of the root znode.';

/** Encodes text in UTF-8 with one character for each byte, because a browser sends only such characters in a header. */
const headerText = (text) => String.fromCharCode(...new TextEncoder().encode(text));

/** Returns why these credentials cannot be verified, or null if they can. */
const problemWith = (authorization) =>
  verify(authorization).then(
    (known) => (known ? null : UNVERIFIED),
    (error) => error.message,
  );

/** The sign-in form. It calls `done` once the operator has signed in. */
export function SignIn({ done }) {
  const { operator, signIn } = useOperator();
  const dialog = useDialog();
  const [problem, setProblem] = useState(null);
  const submit = async (event) => {
    event.preventDefault();
    const form = event.target;
    const { user, password, changes } = form.elements;
    const name = user.value || (password.value ? 'operator' : null);
    const authorization = name && headerText(`digest ${name}:${password.value}`);
    const unverified = event.submitter?.name === 'anyway' && authorization !== null;
    const found = authorization && !unverified && (await problemWith(authorization));
    // The operator may have cancelled meanwhile.
    const isStillOpen = form.closest('dialog')?.open;
    if (found) {
      setProblem(found);
    } else if (isStillOpen) {
      signIn({ user: name, authorization, unverified, changes: changes.checked });
      dialog.close();
      done();
    }
  };
  return html`
    <form onSubmit=${submit}>
      <h2>Sign in</h2>
      <p>${EXPLANATION}</p>
      <label>User <input name="user" type="text" autocomplete="username" /></label>
      <label>Password <input name="password" type="password" autocomplete="current-password" /></label>
      <label>
        <input name="changes" type="checkbox" defaultChecked=${operator.changes} /> Allow changes in this tab
      </label>
      ${problem && html`<p role="alert" class="notice error">${problem}</p>`}
      <div class="row">
        <button type="submit">Sign in</button>
        ${problem && html`<button type="submit" name="anyway">Continue unverified</button>`}
        <button type="button" onClick=${dialog.close}>Cancel</button>
      </div>
    </form>`;
}

/** Opens the sign-in form, and reloads the page once the operator has signed in. */
function SignInButton({ children }) {
  const { reload } = usePage();
  const dialog = useDialog();
  const open = () => dialog.open(html`<${SignIn} done=${reload} />`);
  return html`<button type="button" onClick=${open}>${children}</button>`;
}

/** Shows who is signed in and what they may do, with the buttons to sign in and out. */
export function Identity() {
  const { operator, signOut } = useOperator();
  const { user, unverified, changes } = operator;
  const login = usePage().ensemble.about?.login;
  const who = user ? `Signed in as ${user}` : login && `Started as ${login}`;
  return html`
    <div class="identity">
      ${who && html`<span class="quiet">${who}</span>`}
      <${SignInButton}>${unverified ? 'Unverified user' : changes ? 'Changes enabled' : 'Read-only'}<//>
      ${(user || changes) && html`<button type="button" onClick=${signOut}>Sign out</button>`}
    </div>`;
}

/** Shows why a command failed. If permission was denied, it offers to sign in. */
export const Failure = ({ error }) => html`
  <div class="notice error">
    <p>${error.message}</p>
    ${error.denied && html`<p><${SignInButton}>Sign in<//></p>`}
  </div>`;
