/** Shows one page at a time, reloads its data, and knows the keys. */

import { render } from './lib/preact.js';
import { CommandError, operator } from './api.js';
import { html } from './components.js';
import { askForIdentity } from './identity.js';

/** Each page is a file in `views` with the functions `load` and `View`. The browser fetches it when the operator opens the page. */
const PAGES = { now: 'Now', locks: 'Locks', sessions: 'Sessions', tree: 'Tree', slow: 'Slow', backups: 'Backups', members: 'Members', settings: 'Settings' };
const RELOAD_MILLIS = 2000;

/** The page with its data, or with the error that prevents it. */
let shown = { name: address().name };
let timer = 0;
let loads = 0;

/** Returns the page and the parameters in the address, for example `#/tree?path=/a`. */
function address() {
  const [name, query = ''] = location.hash.replace(/^#\//, '').split('?');
  return { name: Object.hasOwn(PAGES, name) ? name : 'now', parameters: Object.fromEntries(new URLSearchParams(query)) };
}

async function load() {
  clearTimeout(timer);
  const next = address();
  const number = ++loads;
  try {
    next.page = await import(`./views/${next.name}.js`).catch(() => {
      throw new CommandError(0, 'The server does not answer. Load this page again when it is back.');
    });
    next.data = await next.page.load(next.parameters);
  } catch (error) {
    if (!(error instanceof CommandError)) {
      throw error;
    }
    next.error = error;
  }
  if (number !== loads) {
    return; // The operator has opened another page meanwhile.
  }
  const opened = shown.name !== next.name || !shown.loaded;
  shown = { ...next, loaded: new Date() };
  document.title = `${PAGES[next.name]} · Baton`;
  redraw();
  if (opened) {
    performance.mark('view');
    document.querySelector('main li[aria-current], main .chosen')?.scrollIntoView({ block: 'center' });
  }
  timer = setTimeout(load, next.page?.reloadMillis ?? RELOAD_MILLIS);
}

function redraw() {
  const { name, parameters, page, data, error, loaded } = shown;
  render(html`
    <header>
      <a class="name" href="#/now">Baton</a>
      <nav aria-label="Pages">${Object.entries(PAGES).map(([one, title], i) => html`
        <a href="#/${one}" aria-current=${one === name ? 'page' : null} title="Key ${i + 1}">${title}</a>`)}</nav>
      <button type="button" onClick=${() => askForIdentity(load)}>
        ${operator.changes ? 'Changes are on' : operator.authorization ? 'Signed in' : 'Read-only'}
      </button>
    </header>
    <main key=${name}>
      ${error ? problem(name, error) : page && html`<${page.View} ...${data} parameters=${parameters} reload=${load} redraw=${redraw} />`}
    </main>
    ${loaded && html`<footer>${loaded.toLocaleTimeString('en-GB')} · Keys 1 to 8 open the pages, / moves to the filter, arrow keys move on.</footer>`}`,
  document.getElementById('page'));
}

const problem = (name, error) => html`
  <h1>${PAGES[name]}</h1>
  <div class="notice error">
    <p>${error.message}</p>
    ${[401, 403].includes(error.status) && html`<button type="button" onClick=${() => askForIdentity(load)}>Sign in</button>`}
  </div>`;

function key(event) {
  if (event.ctrlKey || event.metaKey || event.altKey) {
    return;
  }
  const filter = document.querySelector('input[type=search]');
  const page = Object.keys(PAGES)[Number(event.key) - 1];
  if (moveInMatches(event, filter)) {
    event.preventDefault();
  } else if (event.target.closest('input, select, textarea, dialog')) {
    // The operator types.
  } else if (page) {
    location.hash = `#/${page}`;
  } else if (event.key === '/' && filter) {
    event.preventDefault();
    filter.focus();
  }
}

/** Opens the only match of the filter, or moves between the filter and its matches. Returns whether the key did that. */
function moveInMatches({ key: name, target }, filter) {
  const matches = [...document.querySelectorAll('main [data-match]')];
  if (name === 'Enter' && target === filter && matches.length === 1) {
    matches[0].click();
    return true;
  }
  const stops = [filter, ...matches].filter(Boolean);
  const step = { ArrowDown: 1, ArrowUp: -1 }[name];
  const next = step && stops.includes(target) && stops[stops.indexOf(target) + step];
  if (next) {
    next.focus();
  }
  return Boolean(next);
}

addEventListener('hashchange', load);
addEventListener('keydown', key);
document.addEventListener('visibilitychange', () => (document.hidden ? clearTimeout(timer) : load()));
redraw();
load();
