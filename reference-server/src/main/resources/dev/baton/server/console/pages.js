/**
 * Loads and refreshes the page that the URL names. Each page is a module in `views`, which is fetched when the operator
 * first opens it. It exports:
 * - `View`, its component.
 * - `load({ api, ensemble, parameters, state })`, which returns the properties of `View`. The result can also contain
 *   `changes`, which are passed to `update` (see `usePage`) unless a newer load has started in the meantime.
 * - Optionally `initialState()`. A page keeps its state, such as its filter, while the operator visits other pages.
 *   Signing in or out resets each field that starts as null or an object, so keep data from the servers in those.
 * - Optionally `reloadMillis`, the time between refreshes.
 */

import { useCallback, useContext, useLayoutEffect, useRef, useState } from './lib/hooks.js';
import { createContext } from './lib/preact.js';
import { CommandError } from './api.js';
import { Ensemble } from './ensemble.js';

/** A page is hidden if the servers lack the command that it `needs`. */
export const PAGES = {
  overview: { title: 'Overview' },
  jobs: { title: 'Jobs', needs: 'jobs' },
  queues: { title: 'Queues', needs: 'queues' },
  tasks: { title: 'Tasks', needs: 'tasks' },
  services: { title: 'Services', needs: 'services' },
  locks: { title: 'Locks' },
  sessions: { title: 'Sessions' },
  tree: { title: 'Tree' },
  slow: { title: 'Slow requests', needs: 'slow', otherwise: 'Apache ZooKeeper does not record slow writes.' },
  backups: { title: 'Backups' },
  members: {
    title: 'Members',
    needs: 'members',
    otherwise: 'This is a standalone server, so there are no other members.',
  },
  settings: { title: 'Settings' },
};
const REFRESH_MILLIS = 2000;

/** A hung server never fails a request. After this long, the header stops showing its last verdict. */
const STALE_MILLIS = 10_000;

export const PageContext = createContext();

/**
 * Returns the `ensemble`, and the `parameters`, `state`, `update` and `reload` of the current page. `update` takes the
 * fields of the state to replace, or a function that computes them from the latest state.
 */
export const usePage = () => useContext(PageContext);

export const visiblePages = (ensemble) => Object.keys(PAGES).filter((name) => ensemble.supports(PAGES[name].needs));

/** Returns the page and the parameters in the URL, for example `#/tree?path=/a`. */
function route() {
  // Only the first question mark is a separator. A znode's name can contain more.
  const [name, query = ''] = location.hash.replace(/^#\//, '').split(/\?(.*)/);
  return {
    name: Object.hasOwn(PAGES, name) ? name : 'overview',
    parameters: Object.fromEntries(new URLSearchParams(query)),
  };
}

/** Logs a bug and returns an error to show. Rethrowing it would stop the refreshes, and freeze the header's verdict. */
export function internalError(error) {
  reportError(error);
  return new Error(`Internal error in the console: ${error.message}`);
}

/** Returns the result of some requests as `value`, or their failure as `error`. */
const attempt = (promise) =>
  promise.then(
    (value) => ({ value }),
    (error) => ({ error: error instanceof CommandError ? error : internalError(error) }),
  );

/**
 * Keeps the page in the URL up to date.
 * @param authorization the operator's credentials. When they change, all pages discard what they have loaded
 * @returns `shown`, which is the page with its data or with the error that kept it from loading, and `page`, which is
 *   the value of `PageContext`
 */
export function useCurrentPage(api, authorization) {
  const { states, stateOf, updateState, discardData } = usePageStates();
  const { ensemble, loadEnsemble } = useEnsemble(api);
  const [shown, setShown] = useState(() => ({ name: route().name, ensemble: ensemble.current }));
  const loads = useRef(0);
  const refreshTimer = useRef(null);
  const staleTimer = useRef(null);

  const markStale = useCallback(() => {
    setShown((last) => ({ ...last, ensemble: ensemble.current, stale: true }));
  }, [ensemble]);

  const reload = useCallback(async () => {
    clearTimeout(refreshTimer.current);
    const next = route();
    const number = ++loads.current;
    // Only a response resets this timer. An operator who keeps switching pages must not postpone it.
    staleTimer.current ??= setTimeout(markStale, STALE_MILLIS);
    const ensembleLoaded = attempt(loadEnsemble());
    const pageLoaded = attempt(loadPage(next, { api, ensemble, ensembleLoaded, stateOf }));
    const [health, content] = await Promise.all([ensembleLoaded, pageLoaded]);
    if (number !== loads.current) {
      return; // The operator has moved on to another page.
    }
    clearTimeout(staleTimer.current);
    staleTimer.current = null;
    const { view, data, changes, hidden } = content.value ?? {};
    if (view) {
      // Even without changes, this publishes the initial state of a page that is opened for the first time.
      updateState(next.name, changes);
    }
    setShown({
      ...next,
      view,
      data,
      hidden,
      error: content.error,
      ensemble: ensemble.current,
      health: health.value,
      offline: Boolean(health.error),
      keyError: health.error?.needsKey ? health.error : null,
      loaded: Date.now(),
    });
    if (!document.hidden) {
      refreshTimer.current = setTimeout(reload, view?.reloadMillis ?? REFRESH_MILLIS);
    }
  }, [api, ensemble, loadEnsemble, markStale, stateOf, updateState]);

  // An ordinary effect would delay the first requests until after the first frame.
  useLayoutEffect(() => {
    discardData();
    setShown((last) => ({ ...last, view: null, data: null, error: null }));
    reload();
    addEventListener('hashchange', reload);
    return () => removeEventListener('hashchange', reload);
  }, [authorization, discardData, reload]);

  // A tab in the background does not refresh, so its verdict can be hours old when the operator returns.
  useLayoutEffect(() => {
    const onVisibilityChange = () => {
      clearTimeout(refreshTimer.current);
      if (!document.hidden) {
        if (Date.now() - shown.loaded > STALE_MILLIS) {
          markStale();
        }
        reload();
      }
    };
    document.addEventListener('visibilitychange', onVisibilityChange);
    return () => document.removeEventListener('visibilitychange', onVisibilityChange);
  }, [shown.loaded, markStale, reload]);

  const { name, parameters } = shown;
  const update = (changes) => updateState(name, changes);
  return { shown, page: { ensemble: shown.ensemble, parameters, state: states[name], update, reload } };
}

/** Holds the state of each page that the operator has opened. */
function usePageStates() {
  const [states, setStates] = useState({});
  // A load must see an update that has not been rendered yet.
  const latest = useRef(states);
  const views = useRef({});
  const stateOf = useCallback((name, view) => {
    if (!latest.current[name]) {
      views.current[name] = view;
      latest.current = { ...latest.current, [name]: view.initialState?.() ?? {} };
    }
    return latest.current[name];
  }, []);
  const updateState = useCallback((name, changes) => {
    const state = latest.current[name];
    const fields = typeof changes === 'function' ? changes(state) : changes;
    latest.current = { ...latest.current, [name]: { ...state, ...fields } };
    setStates(latest.current);
  }, []);
  const discardData = useCallback(() => {
    const entries = Object.entries(latest.current).map(([name, state]) => [name, inputOf(state, views.current[name])]);
    latest.current = Object.fromEntries(entries);
    setStates(latest.current);
  }, []);
  return { states, stateOf, updateState, discardData };
}

/** Returns a page's initial state, except for what the operator has entered, such as a filter. */
function inputOf(state, view) {
  const fields = Object.entries(view.initialState?.() ?? {});
  return Object.fromEntries(fields.map(([name, value]) => [name, typeof value === 'object' ? value : state[name]]));
}

/** Returns a ref to the `ensemble`, and `loadEnsemble`, which refreshes it and returns its health. */
function useEnsemble(api) {
  const ensemble = useRef(new Ensemble(null));
  const loadEnsemble = useCallback(async () => {
    const [about, health] = await Promise.all([api.readIfPossible('about'), api.readIfPossible('health')]);
    // The last response is kept while the server is down, so that the header keeps its name.
    if (about) {
      ensemble.current = new Ensemble(about);
    }
    return health;
  }, [api]);
  return { ensemble, loadEnsemble };
}

async function loadPage({ name, parameters }, { api, ensemble, ensembleLoaded, stateOf }) {
  const view = await import(`./views/${name}.js`).catch(() => {
    throw new CommandError(0, 'The server is not responding. Reload this page once it is back.');
  });
  if (!ensemble.current.isKnown) {
    await ensembleLoaded; // The page must know which commands it can use.
  }
  if (!ensemble.current.supports(PAGES[name].needs)) {
    return { hidden: true };
  }
  const state = stateOf(name, view);
  const { changes, ...data } = await view.load({ api, ensemble: ensemble.current, parameters, state });
  return { view, data, changes };
}
