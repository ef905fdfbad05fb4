/** Holds the operator's credentials, which are kept only in this page's memory. */

import { useContext, useMemo, useRef, useState } from './lib/hooks.js';
import { createContext } from './lib/preact.js';
import { Api } from './api.js';
import { html } from './components.js';

const ANONYMOUS = { user: null, authorization: null, unverified: false, changes: false };

const OperatorContext = createContext();

/** Returns the `operator`, the `api` that sends their credentials, `signIn`, which replaces them, and `signOut`. */
export const useOperator = () => useContext(OperatorContext);

export function OperatorProvider({ children }) {
  const [operator, setOperator] = useState(ANONYMOUS);
  // There is only one Api, so that a callback from before the operator signed in also sends the new credentials.
  const authorization = useRef(null);
  const api = useMemo(() => new Api(() => authorization.current), []);
  const signIn = (next) => {
    authorization.current = next.authorization;
    setOperator(next);
  };
  const signOut = () => signIn(ANONYMOUS);
  return html`<${OperatorContext.Provider} value=${{ operator, api, signIn, signOut }}>${children}<//>`;
}
