/** The search of the tree page. It is part of the page's state, so it goes on while the operator is on another page. */

import { breakable, html } from './components.js';
import { counted, number, word } from './format.js';
import { useOperator } from './operator.js';
import { usePage } from './pages.js';
import { MATCHES_MAX, Search, treeLink } from './znodes.js';

const DENIED_SHOWN = 3;

/** The search's part of the page's state. `round` is the AbortController of the latest round of `search`. */
export const NO_SEARCH = { query: '', inSubtree: false, search: null, round: null };

/** @param selected the path of the selected znode */
export function SearchPanel({ selected }) {
  const { api } = useOperator();
  const { state, update } = usePage();
  const { query, inSubtree, search } = state;
  const run = (from) => {
    const round = new AbortController();
    update({ round });
    // Signing in or out discards the round, along with what it has found so far.
    from.run(api, (next) => update((latest) => (latest.round === round ? { search: next } : {})), round.signal);
  };
  const edit = (fields) => {
    state.round?.abort();
    update({ ...fields, search: null });
  };
  const submit = (event) => {
    event.preventDefault();
    const text = query.trim();
    edit({});
    if (text.startsWith('/')) {
      location.hash = treeLink(query.trimStart()); // A trailing space is part of the znode's name.
    } else if (text) {
      run(new Search(text, inSubtree ? selected : '/'));
    }
  };
  return html`
    <${SearchForm} query=${query} inSubtree=${inSubtree} edit=${edit} submit=${submit} />
    <div role="status" class="outcome">
      ${search && html`<${Outcome} search=${search} resume=${() => run(search)} />`}
    </div>
    ${search?.matches.length > 0 && html`<${Matches} paths=${search.matches.slice(0, MATCHES_MAX)} />`}`;
}

function SearchForm({ query, inSubtree, edit, submit }) {
  const type = (event) => edit({ query: event.target.value });
  const limit = (event) => edit({ inSubtree: event.target.checked });
  return html`
    <form role="search" class="search" onSubmit=${submit}>
      <input type="search" placeholder="Search names, or enter a /path" aria-label="Search names, or enter a path"
        value=${query} onInput=${type} />
      <button type="submit">Search</button>
      <label><input type="checkbox" checked=${inSubtree} onChange=${limit} /> Only below the selected znode</label>
    </form>`;
}

const Matches = ({ paths }) => html`
  <ul class="matches" aria-label="Matches">
    ${paths.map((path) => html`<li key=${path}><a data-match href=${treeLink(path)}>${breakable(path)}</a></li>`)}
  </ul>`;

/** Reports what the search found. */
function Outcome({ search, resume }) {
  const { root, matches, examined, running, complete } = search;
  const znodes = counted(examined, 'znode');
  if (running) {
    return html`<p class="quiet">Searching… ${znodes} so far.</p>`;
  }
  const capped = matches.length > MATCHES_MAX;
  const found = matches.length === 1 ? '1 match' : `${matches.length === 0 ? 'No' : number(matches.length)} matches`;
  const scope = complete ? `all ${znodes}` : `the ${znodes} searched`;
  const advice = capped && `Showing the first ${MATCHES_MAX}; try a longer search term.`;
  return html`
    <p class="quiet">${found} in ${scope} below ${root}. ${advice}</p>
    ${!complete && html`<${Omissions} search=${search} resume=${capped ? null : resume} />`}`;
}

/** Reports each reason why there could be more matches. */
function Omissions({ search: { text, root, queue, denied, omitted, rejected, error }, resume }) {
  const { ensemble } = usePage();
  const moreDenied = denied.length > DENIED_SHOWN ? ` and ${number(denied.length - DENIED_SHOWN)} more` : '';
  const pause = error ? error.message : 'It paused to limit the load on the server.';
  const reasons = [
    denied.length > 0 && `You do not have permission to list ${denied.slice(0, DENIED_SHOWN).join(', ')}${moreDenied}.`,
    omitted > 0 && `It skipped ${counted(omitted, 'znode')} in lists that are too long to load.`,
    rejected > 0 && `It skipped ${counted(rejected, 'subtree')} that the server cannot list over HTTP.`,
    queue.length > 0 && `${pause} ${counted(queue.length, 'subtree')} left to search.`,
  ];
  const isLimited = queue.length > 0 || omitted > 0 || rejected > 0;
  const command = ensemble.shell(`find ${word(root)} --name ${word(`*${text}*`)}`);
  return html`
    <div class="notice warning">
      <p><strong>The search is incomplete.</strong></p>
      ${reasons.map((reason) => reason && html`<p>${reason}</p>`)}
      ${queue.length > 0 && resume && html`<p><button type="button" onClick=${resume}>Continue searching</button></p>`}
      ${isLimited && html`<p>This command has no limit, but is case-sensitive: <code>${command}</code></p>`}
    </div>`;
}
