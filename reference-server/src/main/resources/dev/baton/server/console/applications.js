/** What the pages for jobs, queues and services share. Only `baton console` has their commands. */

import { read } from './api.js';
import { Filter, breakable, html } from './components.js';
import { Failure } from './identity.js';

/** Runs a command for the subtree in the URL. If that is invalid or protected, the page must still offer to choose another. */
export async function readBelow(command, parameters) {
  try {
    return await read(command, parameters);
  } catch (error) {
    if (error.status === 400 || error.denied) {
      return { failure: error };
    }
    throw error;
  }
}

/** Returns the URL of the current page with other parameters. Empty ones are left out. */
function link(parameters) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)).toString();
  return `${location.hash.split('?')[0]}${query && '?'}${query}`;
}

/** A link that expands and collapses the details below the row of a path. */
export const opener = (path, { root, path: open }, label = path) => html`
  <a class="opens" data-match aria-expanded=${String(path === open)} href=${link({ root, path: path !== open && path })}>${breakable(label)}</a>`;

/** Shows a status as a word, in a color that says whether it needs attention. */
export const badge = (label, level = 'quiet') => html`<span class="badge ${level}">${label}</span>`;

/**
 * The frame of a page: its title, summary and filter, and a field for the subtree to search.
 * @param answer the result of `readBelow`
 * @param filter an object whose `text` is edited
 */
export function Page({ title, summary, answer: { roots, refused = [], damaged = [], failure }, filter, parameters, reload, redraw, children }) {
  const choose = (event) => {
    event.preventDefault();
    location.hash = link({ root: event.target.elements.root.value.trim() });
  };
  return html`
    <h1>${title}</h1>
    ${!failure && html`<p class="quiet">${summary}</p>`}
    <form class="row scope" onSubmit=${choose}>
      <${Filter} value=${filter.text} changed=${(value) => { filter.text = value; redraw(); }} />
      <label>Look below <input key=${parameters.root} name="root" type="text" defaultValue=${parameters.root} placeholder=${roots?.join(' and ')} /></label>
      <button type="submit">Go</button>
    </form>
    ${refused.length > 0 && html`
      <${Failure} error=${{ denied: true, message: `This list is incomplete: you do not have permission to read ${refused.join(', ')}.` }} retry=${reload} />`}
    ${damaged.length > 0 && html`<p class="notice error">This list is incomplete: cannot parse ${damaged.join(', ')}.</p>`}
    ${failure ? html`<${Failure} error=${failure} retry=${reload} />` : children}`;
}

/** Returns the rows in which a filter's text occurs, ignoring case. */
export const matching = (rows, filter, textOf) => rows.filter((row) => textOf(row).toLowerCase().includes(filter.text.toLowerCase()));

/** Explains an empty table. */
export const noneOf = (noun, all, { roots, refused }) =>
  (all.length > 0 ? `No ${noun} match.` : `No ${noun} ${refused?.length ? 'that you may read ' : ''}were found below ${roots?.join(' or ')}.`);
