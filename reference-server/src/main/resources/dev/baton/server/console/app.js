/** Shows one page at a time below a common header, refreshes its data, and handles keyboard shortcuts. */

import { render } from './lib/preact.js';
import { CommandError, operator } from './api.js';
import { html } from './components.js';
import { connectString, ensembleName, isEnsembleKnown, loadEnsemble, supports } from './ensemble.js';
import { clock, word } from './format.js';
import { Failure, askForIdentity } from './identity.js';
import { findings } from './verdict.js';

/**
 * Each page is a module in `views` that exports `load` and `View`, and is fetched when the operator first opens it. A
 * page is hidden if the servers lack the command that it `needs`.
 */
const PAGES = {
  overview: { title: 'Overview' },
  jobs: { title: 'Jobs', needs: 'jobs' },
  queues: { title: 'Queues', needs: 'queues' },
  services: { title: 'Services', needs: 'services' },
  locks: { title: 'Locks' },
  sessions: { title: 'Sessions' },
  tree: { title: 'Tree' },
  slow: { title: 'Slow requests', needs: 'slow', otherwise: 'Apache ZooKeeper does not record slow writes.' },
  backups: { title: 'Backups' },
  members: { title: 'Members', needs: 'members', otherwise: 'This is a standalone server, so there are no other members.' },
  settings: { title: 'Settings' },
};
const REFRESH_MILLIS = 2000;
const SHORTCUTS = 9;

/** A hung server never fails a request. After this long, the header stops showing its last verdict. */
const STALE_MILLIS = 10_000;

/** The current page with its data, or with the error that kept it from loading. */
let shown = { name: route().name };
let timer = 0;
let staleTimer = null;
let loads = 0;

const visiblePages = () => Object.keys(PAGES).filter((name) => supports(PAGES[name].needs));

/** Returns the page and the parameters in the URL, for example `#/tree?path=/a`. */
function route() {
  // Only the first question mark is a separator. A znode's name can contain more.
  const [name, query = ''] = location.hash.replace(/^#\//, '').split(/\?(.*)/);
  return { name: Object.hasOwn(PAGES, name) ? name : 'overview', parameters: Object.fromEntries(new URLSearchParams(query)) };
}

/** Returns the result of some requests as `value`, or their failure as `error`. */
const attempt = (promise) => promise.then((value) => ({ value }),
  (error) => ({ error: error instanceof CommandError ? error : internalError(error) }));

/** Logs a bug and returns an error to show. Rethrowing it would stop the refreshes, and freeze the verdict in the header. */
function internalError(error) {
  reportError(error);
  return new Error(`Internal error in the console: ${error.message}`);
}

function markStale() {
  shown.stale = true;
  redraw();
}

async function loadPage({ name, parameters }, ensemble) {
  const page = await import(`./views/${name}.js`).catch(() => {
    throw new CommandError(0, 'The server is not responding. Reload this page once it is back.');
  });
  if (!isEnsembleKnown()) {
    await ensemble; // The page must know which commands it can use.
  }
  return supports(PAGES[name].needs) ? { page, data: await page.load(parameters) } : { hidden: true };
}

async function load() {
  clearTimeout(timer);
  const next = route();
  const number = ++loads;
  // Only a response resets this timer. An operator who keeps switching pages must not postpone it.
  staleTimer ??= setTimeout(markStale, STALE_MILLIS);
  const ensemble = attempt(loadEnsemble());
  const [health, content] = await Promise.all([ensemble, attempt(loadPage(next, ensemble))]);
  if (number !== loads) {
    return; // The operator has moved on to another page.
  }
  clearTimeout(staleTimer);
  staleTimer = null;
  const opened = shown.name !== next.name || !shown.loaded;
  shown = { ...next, ...content.value, error: content.error, health: health.value, offline: Boolean(health.error), loaded: Date.now() };
  document.title = [PAGES[next.name].title, ensembleName(), 'Baton'].filter(Boolean).join(' · ');
  redraw();
  if (opened) {
    performance.mark('view');
    document.querySelector('main li[aria-current], main .chosen')?.scrollIntoView({ block: 'center' });
  }
  if (!document.hidden) {
    timer = setTimeout(load, shown.page?.reloadMillis ?? REFRESH_MILLIS);
  }
}

function redraw() {
  try {
    draw();
  } catch (error) {
    shown.error = internalError(error);
    render(null, document.getElementById('page')); // Discard the half-updated page.
    draw();
  }
}

function draw() {
  const { name, loaded, stale } = shown;
  const pages = visiblePages();
  render(html`
    <header>
      <a class="name" href="#/overview">Baton</a>
      <span class="ensemble" title=${ensembleName()}>${ensembleName()}</span>
      ${healthBadge(shown)}
      <button type="button" onClick=${() => askForIdentity(load)}>
        ${operator.unverified ? 'Unverified user' : operator.changes ? 'Changes enabled' : operator.authorization ? 'Signed in' : 'Read-only'}
      </button>
      <nav aria-label="Pages">${pages.map((page, i) => html`
        <a href="#/${page}" aria-current=${page === name ? 'page' : null} title=${i < SHORTCUTS ? `Shortcut: ${i + 1}` : null}>${PAGES[page].title}</a>`)}</nav>
    </header>
    ${stale && loaded && html`<p class="notice warning">Waiting for the server. This page shows the state at ${clock(loaded)}.</p>`}
    <main key=${name} class=${stale ? 'stale' : null}>${body(shown)}</main>
    ${loaded && html`<footer>${hint()}Updated at ${clock(loaded)} · Press 1 to ${Math.min(SHORTCUTS, pages.length)} to switch pages, and / to search or filter.</footer>`}`,
  document.getElementById('page'));
}

function healthBadge({ health, offline, stale, loaded }) {
  const [first, ...others] = offline || stale
    ? [{ level: offline ? 'error' : 'unknown', sentence: `Health unknown: ${offline ? 'the server is not responding' : 'waiting for the server'}.` }]
    : loaded ? findings({ health }) : [{ level: 'unknown', sentence: 'Loading…' }];
  return html`
    <a class="health ${first.level}" href="#/overview" title=${first.detail}>
      <span role="status">${first.sentence}${others.length > 0 && ` (+${others.length} more)`}</span>
    </a>`;
}

function body({ name, parameters, page, data, health, error, hidden, stale }) {
  if (error || hidden) {
    return html`
      <h1>${PAGES[name].title}</h1>
      ${hidden ? html`<p>${PAGES[name].otherwise ?? 'This console does not have this page.'}</p>` : html`<${Failure} error=${error} retry=${load} />`}`;
  }
  return page && html`<${page.View} ...${data} health=${stale ? null : health} parameters=${parameters} reload=${load} redraw=${redraw} />`;
}

const hint = () => !supports('jobs') && html`
  <p>To manage jobs, queues and services, or to edit znodes, run <code>baton console --connect ${word(connectString())}</code></p>`;

function onKey(event) {
  if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) {
    return;
  }
  const filter = document.querySelector('input[type=search]');
  const page = visiblePages()[Number(event.key) - 1];
  if (moveInMatches(event, filter)) {
    event.preventDefault();
  } else if (event.target.closest('input, select, textarea, dialog')) {
    // The operator is typing.
  } else if (page) {
    location.hash = `#/${page}`;
  } else if (event.key === '/' && filter) {
    event.preventDefault();
    filter.focus();
    filter.select();
  }
}

/** Opens the filter's only match, or moves the focus between the filter and its matches. Returns whether it handled the key. */
function moveInMatches({ key, target }, filter) {
  const matches = [...document.querySelectorAll('main [data-match]')];
  if (key === 'Enter' && target === filter && matches.length === 1) {
    matches[0].click();
    return true;
  }
  const stops = [filter, ...matches].filter(Boolean);
  const step = { ArrowDown: 1, ArrowUp: -1 }[key];
  const next = step && stops.includes(target) && stops[stops.indexOf(target) + step];
  if (next) {
    next.focus();
  }
  return Boolean(next);
}

/** A tab in the background does not refresh, so its verdict can be hours old when the operator returns. */
function onVisibilityChange() {
  clearTimeout(timer);
  if (!document.hidden) {
    if (Date.now() - shown.loaded > STALE_MILLIS) {
      markStale();
    }
    load();
  }
}

addEventListener('hashchange', load);
addEventListener('keydown', onKey);
document.addEventListener('visibilitychange', onVisibilityChange);
redraw();
load();
