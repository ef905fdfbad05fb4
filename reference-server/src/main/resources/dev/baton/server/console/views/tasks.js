// @ts-check
/** Finds the tasks that wait in an application's database, and runs or cancels them. */

import { CommandError } from '../api.js';
import { PageButton, expandable } from '../applications.js';
import { Command, Table, html, pageLink, when } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { counted, number } from '../format.js';
import { Failure } from '../identity.js';
import { usePage } from '../pages.js';

/**
 * @typedef {{key: string, dueAt: string, payload?: string, payloadBase64?: string}} Task
 * @typedef {{task: Task, version: string}} Row
 * @typedef {{rows?: Row[], next?: string, failure?: CommandError}} Listing
 * @typedef {Record<string, number>} Counts
 */

/** Each refresh counts all tasks in the database. */
export const reloadMillis = 10_000;

const ACTIONS = {
  run: {
    label: 'Run now…',
    title: 'Run this task now?',
    consequences: 'The task becomes due now, and goes to its queue. It does not run again at its old due time.',
  },
  cancel: { label: 'Cancel…', title: 'Cancel this task?', consequences: 'The task is deleted, and never runs.' },
};

/** @param {{api: import('../api.js').Api, parameters: {queue?: string, prefix?: string, after?: string}}} page */
export async function load({ api, parameters }) {
  const { endpoint, counts = {} } = await api.read('tasks', {});
  const queue = parameters.queue ?? Object.keys(counts)[0];
  if (!endpoint || !queue) {
    return { endpoint, counts };
  }
  const { prefix, after } = parameters;
  const listing = await readListing(api, { queue, ...(prefix && { prefix }), ...(after && { after }) });
  return { endpoint, counts, queue, listing };
}

/**
 * Returns a failure as a value, because the page must still offer to change the search.
 * @param {import('../api.js').Api} api
 * @param {Record<string, string>} query
 * @returns {Promise<Listing>}
 */
async function readListing(api, query) {
  try {
    return await api.read('list_tasks', query);
  } catch (failure) {
    if (failure instanceof CommandError) {
      return { failure };
    }
    throw failure;
  }
}

/** @param {{endpoint?: string, counts: Counts, queue?: string, listing: Listing}} properties */
export function View({ endpoint, counts, queue, listing }) {
  if (!endpoint) {
    return html`<${Instructions} />`;
  }
  const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
  const tasks = html`
    <${SearchForm} counts=${counts} queue=${queue} />
    <${TaskList} queue=${queue} listing=${listing} />`;
  return html`
    <h1>Tasks</h1>
    <p class="quiet wide">${counted(total, 'waiting task')}, according to ${endpoint}.</p>
    ${queue && tasks}`;
}

function Instructions() {
  const { ensemble } = usePage();
  return html`
    <h1>Tasks</h1>
    <p>Tasks wait in an application's database. To see them, restart the console with that application's endpoint:</p>
    <${Command} text=${ensemble.shell('console --actuator http://HOST:PORT/actuator/baton')} />
    <p>The application must expose the endpoint, with <code>management.endpoint.baton.access=unrestricted</code>.</p>
    <p>For a login, set <code>BATON_ACTUATOR_AUTH</code> to <code>basic:USER:PASSWORD</code> or <code>bearer:TOKEN</code>.</p>`;
}

/** @param {{counts: Counts, queue: string}} properties */
function SearchForm({ counts, queue }) {
  const { prefix } = usePage().parameters;
  /** @param {Event & {currentTarget: HTMLSelectElement}} event */
  const choose = (event) => location.assign(pageLink({ queue: event.currentTarget.value }));
  /** @param {Event & {currentTarget: HTMLFormElement}} event */
  const search = (event) => {
    event.preventDefault();
    location.assign(pageLink({ queue, prefix: new FormData(event.currentTarget).get('prefix') }));
  };
  // A queue without tasks has no count, but stays selected.
  const options = Object.entries({ [queue]: 0, ...counts })
    .sort(([one], [other]) => one.localeCompare(other))
    .map(([name, count]) => html`<option key=${name} value=${name}>${name} (${number(count)})</option>`);
  return html`
    <form class="row scope" onSubmit=${search}>
      <label>Queue <select value=${queue} onChange=${choose}>${options}</select></label>
      <input key="${queue} ${prefix}" name="prefix" type="search" defaultValue=${prefix} aria-label="Key"
        placeholder="A key, or its beginning" />
      <button type="submit">Search</button>
    </form>`;
}

/** @param {Task} task */
const payloadOf = ({ payload, payloadBase64 }) => html`
  ${payload === undefined && html`<span class="quiet">Base64</span>`}
  <code>${expandable(payload ?? payloadBase64)}</code>`;

/** @param {{queue: string, listing: Listing}} properties */
function TaskList({ queue, listing: { rows = [], next, failure } }) {
  const { parameters } = usePage();
  if (failure) {
    return html`<${Failure} error=${failure} />`;
  }
  /** @type {{title: string, wide?: boolean, number?: boolean, cell: (row: Row) => unknown}[]} */
  const columns = [
    { title: 'Key', wide: true, cell: ({ task }) => task.key || html`<span class="quiet">None: a delayed item</span>` },
    { title: 'Due', cell: ({ task }) => when(Date.parse(task.dueAt)) },
    { title: 'Payload', wide: true, cell: ({ task }) => payloadOf(task) },
    { title: '', number: true, cell: (row) => row.task.key && html`<${Buttons} queue=${queue} row=${row} />` },
  ];
  const { prefix, after } = parameters;
  /** @param {string} [cursor] */
  const turnTo = (cursor) => () => location.assign(pageLink({ queue, prefix, after: cursor }));
  const pager = html`
    <div class="row">
      <${PageButton} turn=${after && turnTo()}>First<//>
      <${PageButton} turn=${next && turnTo(next)}>Next<//>
    </div>`;
  const which = prefix ? ' whose key begins with this text. Case matters' : '';
  const empty = `This queue has no ${after ? 'further' : 'waiting'} task${which}.`;
  return html`
    <div class="items tasks">
      <${Table} rows=${rows} columns=${columns} empty="${empty} A task that is due moves to the Queues page."
        row=${(/** @type {Row} */ { task }) => (task.key ? { key: `task ${task.key}` } : {})} />
    </div>
    ${(next || after) && pager}`;
}

/** @param {{queue: string, row: Row}} properties */
const Buttons = ({ queue, row: { task, version } }) =>
  Object.entries(ACTIONS).map(([verb, { label, title, consequences }]) => {
    const question = () => ({
      title,
      facts: [
        ['Queue', queue],
        ['Key', task.key],
        ['Due', when(Date.parse(task.dueAt))],
        ['Payload', payloadOf(task)],
      ],
      consequences,
      command: { name: `${verb}_task`, parameters: { queue, task: task.key, version } },
    });
    return html`<${ChangeButton} question=${question}>${label}<//>`;
  });
