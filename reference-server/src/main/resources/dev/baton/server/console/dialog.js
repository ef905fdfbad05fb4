/** The console's modal dialog. It is independent of the current page, so that a refresh cannot discard a draft. */

import { useContext, useLayoutEffect, useMemo, useRef, useState } from './lib/hooks.js';
import { Fragment, createContext } from './lib/preact.js';
import { html } from './components.js';

const DialogContext = createContext();

/** Returns the dialog, with the functions `open(content)` and `close()`. */
export const useDialog = () => useContext(DialogContext);

export function DialogProvider({ children }) {
  const element = useRef(null);
  // Each content gets a new key, because it must not inherit the state of the previous one.
  const [shown, setShown] = useState({ key: 0, content: null });
  const dialog = useMemo(
    () => ({
      open: (content) => setShown(({ key }) => ({ key: key + 1, content })),
      close: () => element.current.close(),
    }),
    [],
  );
  useLayoutEffect(() => {
    if (shown.content) {
      element.current.showModal();
    }
  }, [shown]);
  // A closed dialog must not keep a password or protected data. The event comes late, so another one may be open by then.
  const clear = () => element.current.open || setShown(({ key }) => ({ key, content: null }));
  return html`
    <${DialogContext.Provider} value=${dialog}>
      ${children}
      <dialog ref=${element} onCancel=${keepDraft} onClose=${clear}>
        <${Fragment} key=${shown.key}>${shown.content}<//>
      </dialog>
    <//>`;
}

/** Escape must not discard a draft. */
function keepDraft(event) {
  if (event.currentTarget.querySelector('textarea:enabled')) {
    event.preventDefault();
  }
}
