// @ts-check
/** Shows a queue's dead letters or its items in retry, and requeues, purges or retries exactly those that are shown. */

import { ErrorText, PageButton, Refused, expandable, textOf } from './applications.js';
import { Filter, Table, html, matching, pageLink, when } from './components.js';
import { ChangeButton } from './confirmation.js';
import { counted, number, word } from './format.js';
import { Failure } from './identity.js';
import { usePage } from './pages.js';
import { Process, processText } from './processes.js';

/**
 * @typedef {object} Item
 * @property {string} id
 * @property {string} [reference] identifies a dead letter, whose ID can repeat
 * @property {string | null} key
 * @property {string} value
 * @property {number} attempts
 * @property {string} lastError
 * @property {string | null} stackTrace
 * @property {string | null} instance
 * @property {string} [failedAt] only for a dead letter
 * @property {string | null} [nextAttempt] only for an item in retry; null during an attempt
 */

/**
 * @typedef {'dead_letters' | 'retrying'} ListName
 * @typedef {{queue: string, deadLetters: number}} Queue
 * @typedef {{path: string, list: ListName, items: Item[], refused: string[], expires: number, failure?: unknown}} Failed
 * @typedef {{verb: string, past: string, command: string, option: string, noun: string, consequences: string}} Action
 * @typedef {import('./processes.js').Instance} Instance
 */

/** A list is reloaded the less often, the longer it is. Dead letters are also reloaded when their number changes. */
const RELOAD_MILLIS_PER_ITEM = 30;
const ROWS_PER_PAGE = 20;

/** @type {Action} */
const REQUEUE = {
  verb: 'Requeue',
  past: 'Requeued',
  command: 'requeue',
  option: '--requeue',
  noun: 'dead letter',
  consequences: 'Consumers receive the work again, with a full set of attempts. Later dead letters are not affected.',
};

/** @type {Action} */
const PURGE = {
  verb: 'Purge',
  past: 'Purged',
  command: 'purge',
  option: '--purge',
  noun: 'dead letter',
  consequences: 'The work is deleted, and never done. Later dead letters are not affected.',
};

/** @type {Action} */
const RETRY = {
  verb: 'Retry',
  past: 'Ended the backoff of',
  command: 'retry_now',
  option: '--retry-now',
  noun: 'item',
  consequences: 'The next attempt is due now, and counts toward the limit. In a paused queue, it still has to wait.',
};

const LISTS = {
  dead_letters: { title: 'Dead letters', plural: 'dead letters', time: 'Failed', actions: [REQUEUE, PURGE] },
  retrying: { title: 'In retry', plural: 'items in retry', time: 'Next attempt', actions: [RETRY] },
};

/**
 * Returns one list of a queue, newest first.
 * @param {import('./api.js').Api} api
 * @param {Queue} queue
 * @param {ListName} list
 * @param {Failed | null} last the previous result for this list
 * @returns {Promise<Failed>}
 */
export async function loadFailedItems(api, { queue: path, deadLetters }, list, last) {
  if (last && Date.now() < last.expires && (list === 'retrying' || last.items.length === deadLetters)) {
    return last;
  }
  try {
    const { items, refused } = await api.read(list, { path });
    return { path, list, items: items.reverse(), refused, expires: Date.now() + items.length * RELOAD_MILLIS_PER_ITEM };
  } catch (failure) {
    return { path, list, items: [], refused: [], expires: 0, failure };
  }
}

/** @param {{queue: Queue, instances: Instance[]}} properties */
export function FailedItems({ queue, instances }) {
  const { parameters, state } = usePage();
  /** @type {Failed} */
  const failed = state.failed;
  const tabs = Object.entries(LISTS).map(([list, { title }]) => {
    const show = () => location.assign(pageLink({ ...parameters, list }));
    return html`<button type="button" aria-pressed=${String(list === failed.list)} onClick=${show}>${title}</button>`;
  });
  const failure = html`
    <${Failure} error=${failed.failure} />
    ${failed.list === 'dead_letters' && html`<${RequeueUnseenButton} queue=${queue} />`}`;
  return html`
    <div class="row">${tabs}</div>
    ${failed.failure ? failure : html`<${ItemList} key=${failed.list} failed=${failed} instances=${instances} />`}`;
}

/** @param {{failed: Failed, instances: Instance[]}} properties */
function ItemList({ failed, instances }) {
  const { state, update } = usePage();
  const { items, refused } = failed;
  const { plural, actions } = LISTS[failed.list];
  if (items.length === 0 && refused.length === 0) {
    return html`<p class="quiet">This queue has no ${plural}.</p>`;
  }
  /** @param {Item} item */
  const searchText = (item) =>
    textOf(item.key, item.id, item.lastError, processText(item.instance, instances), item.value);
  /** @type {Item[]} */
  const found = matching(items, state.itemFilter, searchText);
  const some = found.length === 1 ? 'this one' : `these ${number(found.length)}`;
  const which = found.length === items.length && refused.length === 0 ? 'all' : some;
  const buttons = actions.map(
    (action) => html`<${ItemButton} action=${action} items=${found}>${action.verb} ${which}…<//>`,
  );
  const start = state.start < found.length ? state.start : 0;
  return html`
    <${Refused} paths=${refused} />
    <div class="row scope">
      <${Filter} hint="Filter by key, error, process or value" value=${state.itemFilter}
        changed=${(/** @type {string} */ itemFilter) => update({ itemFilter, start: 0 })} />
      ${found.length > 0 && buttons}
    </div>
    <${ItemTable} list=${failed.list} items=${found.slice(start, start + ROWS_PER_PAGE)} instances=${instances} />
    ${found.length > ROWS_PER_PAGE && html`<${Pager} start=${start} total=${found.length} />`}`;
}

/** @param {Item} item */
const referenceOf = (item) => item.reference ?? item.id;

/** @param {{list: ListName, items: Item[], instances: Instance[]}} properties */
function ItemTable({ list, items, instances }) {
  const { plural, time, actions } = LISTS[list];
  /** @param {Item} item */
  const error = ({ lastError, stackTrace, instance }) => html`
    <${ErrorText} message=${lastError} stackTrace=${stackTrace} />
    <div class="quiet"><${Process} name=${instance} instances=${instances} /></div>`;
  /** @param {Item} item */
  const buttons = (item) =>
    actions.map((action) => html`<${ItemButton} action=${action} items=${[item]}>${action.verb}…<//>`);
  /** @type {{title: string, wide?: boolean, number?: boolean, cell: (item: Item) => unknown}[]} */
  const columns = [
    { title: 'Item', wide: true, cell: ({ key, id }) => html`${key}<div class="quiet">${id}</div>` },
    { title: time, cell: timeOf },
    { title: 'Last error', wide: true, cell: error },
    { title: 'Value', wide: true, cell: ({ value }) => html`<code>${expandable(value)}</code>` },
    { title: '', number: true, cell: buttons },
  ];
  return html`
    <div class="items failed">
      <${Table} rows=${items} columns=${columns} row=${(/** @type {Item} */ item) => ({ key: referenceOf(item) })}
        empty="No ${plural} match." />
    </div>`;
}

/** @param {Item} item */
function timeOf({ failedAt, nextAttempt, attempts }) {
  const moment = failedAt ?? nextAttempt;
  // Once its backoff has ended, an item waits only for a consumer.
  const isDue = nextAttempt && Date.parse(nextAttempt) <= Date.now();
  return html`
    <div class="stacked">${isDue ? 'Due' : moment ? when(Date.parse(moment)) : 'Running'}</div>
    <div class="quiet">after ${counted(attempts, 'attempt')}</div>`;
}

/** @param {{start: number, total: number}} properties */
function Pager({ start, total }) {
  const { update } = usePage();
  const end = start + ROWS_PER_PAGE;
  return html`
    <div class="row">
      <${PageButton} turn=${start > 0 && (() => update({ start: start - ROWS_PER_PAGE }))}>Newer<//>
      <${PageButton} turn=${end < total && (() => update({ start: end }))}>Older<//>
      <span class="quiet">${number(start + 1)} to ${number(Math.min(total, end))} of ${number(total)}</span>
    </div>`;
}

/** @param {{action: Action, items: Item[], children: unknown}} properties */
function ItemButton({ action, items, children }) {
  const { ensemble, state, update, reload } = usePage();
  /** @type {Failed} */
  const { path, refused } = state.failed;
  const done = () => {
    // The items have changed, even if new ones have kept their number the same.
    update((/** @type {{failed: Failed | null}} */ { failed }) => ({ failed: failed && { ...failed, expires: 0 } }));
    reload();
  };
  const question = () => {
    const references = items.map(referenceOf);
    const ids = references.map((reference) => `--id ${word(reference)}`).join(' ');
    // The command would be too long for more items, and changes nothing if it may not read them all.
    const hasCommand = items.length <= ROWS_PER_PAGE && refused.length === 0;
    return {
      title: `${action.verb} ${counted(items.length, action.noun)}?`,
      facts: [['Queue', path], ...(items.length === 1 ? factsOf(items[0]) : [])],
      consequences: action.consequences,
      shell: hasCommand && ensemble.shell(`queues ${action.option} ${word(path)} ${ids}`),
      command: { name: action.command, parameters: { path }, body: references.join('\n'), report: reportOf(action) },
      done,
    };
  };
  return html`<${ChangeButton} question=${question}>${children}<//>`;
}

/** @param {Item} item */
const factsOf = ({ id, key, value, lastError }) => [
  ['ID', id],
  ...(key ? [['Key', key]] : []),
  ['Value', expandable(value)],
  ['Last error', expandable(lastError)],
];

/**
 * @param {Action} action
 * @returns {(result: {count: number}) => string}
 */
const reportOf = (action) => (result) => `${action.past} ${counted(result.count, action.noun)}.`;

/**
 * Offers to requeue dead letters that cannot be listed, for example because an outage has left too many.
 * @param {{queue: Queue}} properties
 */
function RequeueUnseenButton({ queue: { queue: path } }) {
  const { ensemble } = usePage();
  const question = () => ({
    title: 'Requeue all dead letters?',
    facts: [['Queue', path]],
    consequences: 'Consumers receive the work again. This includes the dead letters that arrive before you confirm.',
    shell: ensemble.shell(`queues --requeue ${word(path)} --yes`),
    command: { name: REQUEUE.command, parameters: { path, all: true }, report: reportOf(REQUEUE) },
  });
  return html`<${ChangeButton} question=${question}>Requeue all…<//>`;
}
