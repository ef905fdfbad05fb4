/** What the pages for jobs, queues, tasks and services share. Only `baton console` has their commands. */

import { Filter, html, pageLink } from './components.js';
import { Failure } from './identity.js';
import { usePage } from './pages.js';

/**
 * Runs a command for the subtree in the URL. If that is invalid or protected, the page must still offer to choose
 * another.
 */
export async function readBelow(api, command, parameters) {
  try {
    return await api.read(command, parameters);
  } catch (error) {
    if (error.status === 400 || error.denied) {
      return { failure: error };
    }
    throw error;
  }
}

/**
 * Returns the changes to a page's state that clear its filter when the page turns to another list.
 * @param list a text that identifies the list
 */
export const filterChanges = (state, list = '') => (state.list === list ? {} : { list, filter: '' });

/** Joins the texts that a row shows, for its filter. It skips the missing ones. */
export const textOf = (...texts) => texts.flat().filter(Boolean).join('\n');

/** Shows the first lines of a text, and all of it while it has the focus. */
export const expandable = (text) => html`<div class="excerpt" tabindex="0">${text}</div>`;

/** Shows an error message, which expands to its stack trace if there is one. */
export const ErrorText = ({ message, stackTrace }) =>
  stackTrace ? html`<details><summary>${message}</summary><pre tabindex="0">${stackTrace}</pre></details>` : message;

/** A button that turns the page of a list. It is disabled without `turn`. */
export const PageButton = ({ turn, children }) =>
  html`<button type="button" disabled=${!turn} onClick=${turn || null}>${children}</button>`;

/** Shows a status as a word, in a color that says whether it needs attention. */
export const badge = (label, level = 'quiet') => html`<span class="badge ${level}">${label}</span>`;

/**
 * The frame of a page: its title and summary, a field for the `filter` in its state, and one for the subtree to search.
 * @param answer the result of `readBelow`
 */
export function Page({ title, summary, answer: { roots, refused = [], damaged = [], failure }, children }) {
  const damage = `This list is incomplete: cannot parse ${damaged.join(', ')}.`;
  return html`
    <h1>${title}</h1>
    ${!failure && html`<p class="quiet">${summary}</p>`}
    <${ScopeForm} roots=${roots} />
    <${Refused} paths=${refused} />
    ${damaged.length > 0 && html`<p class="notice error">${damage}</p>`}
    ${failure ? html`<${Failure} error=${failure} />` : children}`;
}

/** Names the znodes that a list omits because the operator may not read them, if there are any. */
export function Refused({ paths }) {
  const message = `This list is incomplete: you do not have permission to read ${paths.join(', ')}.`;
  return paths.length > 0 && html`<${Failure} error=${{ denied: true, message }} />`;
}

function ScopeForm({ roots }) {
  const { parameters, state, update } = usePage();
  const choose = (event) => {
    event.preventDefault();
    location.hash = pageLink({ root: event.target.elements.root.value.trim() });
  };
  const rootField = html`
    <input key=${parameters.root} name="root" type="text" defaultValue=${parameters.root}
      placeholder=${roots?.join(' and ')} />`;
  return html`
    <form class="row scope" onSubmit=${choose}>
      <${Filter} value=${state.filter} changed=${(filter) => update({ filter })} />
      <label>Look below ${rootField}</label>
      <button type="submit">Go</button>
    </form>`;
}

/** Explains an empty table. */
export const noneOf = (noun, all, { roots, refused }) =>
  all.length > 0
    ? `No ${noun} match.`
    : `No ${noun} ${refused?.length ? 'that you may read ' : ''}were found below ${roots?.join(' or ')}.`;
