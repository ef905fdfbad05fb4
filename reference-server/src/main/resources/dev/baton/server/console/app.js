/** Shows one page at a time below a common header. */

import { useErrorBoundary, useLayoutEffect, useState } from './lib/hooks.js';
import { render } from './lib/preact.js';
import { html } from './components.js';
import { DialogProvider } from './dialog.js';
import { clock } from './format.js';
import { Failure, Identity } from './identity.js';
import { useShortcuts } from './keyboard.js';
import { OperatorProvider, useOperator } from './operator.js';
import { PAGES, PageContext, internalError, useCurrentPage, visiblePages } from './pages.js';
import { findings } from './verdict.js';

const SHORTCUTS = 9;

const App = () => html`
  <${OperatorProvider}>
    <${DialogProvider}><${Console} /><//>
  <//>`;

function Console() {
  const { api, operator } = useOperator();
  const { shown, page } = useCurrentPage(api, operator.authorization);
  const { name, ensemble, loaded, stale } = shown;
  const pages = visiblePages(ensemble);
  const title = loaded && PAGES[name].title;
  useShortcuts(pages);
  useLayoutEffect(() => {
    if (title) {
      document.title = [title, ensemble.name, 'Baton'].filter(Boolean).join(' · ');
    }
  }, [title, ensemble.name]);
  // When a page opens, show what its URL selects. A refresh must not scroll.
  useLayoutEffect(() => {
    if (title) {
      performance.mark('view');
      document.querySelector('main li[aria-current], main .chosen')?.scrollIntoView({ block: 'center' });
    }
  }, [title]);
  if (shown.keyError) {
    return html`<main><h1>The key is missing</h1><p>${shown.keyError.message}</p></main>`;
  }
  return html`
    <${PageContext.Provider} value=${page}>
      <${Header} shown=${shown} pages=${pages} />
      ${stale && loaded && html`<${StaleNotice} loaded=${loaded} />`}
      <${Main} shown=${shown} />
      ${loaded && html`<${Footer} ensemble=${ensemble} loaded=${loaded} pages=${pages} />`}
    <//>`;
}

function Header({ shown, pages }) {
  const { name } = shown.ensemble;
  return html`
    <header>
      <a class="name" href="#/overview">Baton</a>
      <span class="ensemble" title=${name}>${name}</span>
      <${HealthBadge} shown=${shown} />
      <${Identity} />
      <${Navigation} pages=${pages} current=${shown.name} />
    </header>`;
}

function Navigation({ pages, current }) {
  const link = (page, i) => html`
    <a href="#/${page}" aria-current=${page === current ? 'page' : null}
        title=${i < SHORTCUTS ? `Shortcut: ${i + 1}` : null}>
      ${PAGES[page].title}
    </a>`;
  return html`<nav aria-label="Pages">${pages.map(link)}</nav>`;
}

function HealthBadge({ shown }) {
  const [first, ...others] = findingsOf(shown);
  return html`
    <a class="health ${first.level}" href="#/overview" title=${first.detail}>
      <span role="status">${first.sentence}${others.length > 0 && ` (+${others.length} more)`}</span>
    </a>`;
}

function findingsOf({ health, offline, stale, loaded }) {
  if (offline) {
    return [{ level: 'error', sentence: 'Health unknown: the server is not responding.' }];
  }
  if (stale) {
    return [{ level: 'unknown', sentence: 'Health unknown: waiting for the server.' }];
  }
  return loaded ? findings({ health }) : [{ level: 'unknown', sentence: 'Loading…' }];
}

const StaleNotice = ({ loaded }) => html`
  <p class="notice warning">Waiting for the server. This page shows the state at ${clock(loaded)}.</p>`;

/** Shows the current page. If rendering it fails, this shows the error instead, and tries again with the next data. */
function Main({ shown }) {
  const [bug, setBug] = useState(null);
  useErrorBoundary((error) => setBug({ loaded: shown.loaded, error: internalError(error) }));
  const failed = bug !== null && bug.loaded === shown.loaded;
  // Another key discards the half-updated page.
  return html`
    <main key=${failed ? 'failed' : shown.name} class=${shown.stale ? 'stale' : null}>
      <${Content} ...${shown} error=${failed ? bug.error : shown.error} />
    </main>`;
}

function Content({ name, view, data, health, error, hidden, stale }) {
  const { title, otherwise = 'This console does not have this page.' } = PAGES[name];
  if (error || hidden) {
    return html`
      <h1>${title}</h1>
      ${hidden ? html`<p>${otherwise}</p>` : html`<${Failure} error=${error} />`}`;
  }
  return view && html`<${view.View} ...${data} health=${stale ? null : health} />`;
}

function Footer({ ensemble, loaded, pages }) {
  const keys = `Press 1 to ${Math.min(SHORTCUTS, pages.length)} to switch pages, and / to search or filter.`;
  return html`
    <footer>
      ${ensemble.isOfServer && html`<${LocalConsoleHint} ensemble=${ensemble} />`}
      Updated at ${clock(loaded)} · ${keys}
    </footer>`;
}

function LocalConsoleHint({ ensemble }) {
  const command = ensemble.shell('console');
  return html`<p>To manage jobs, queues, tasks and services, or to edit znodes, run <code>${command}</code></p>`;
}

render(html`<${App} />`, document.getElementById('page'));
