/** Shows the work queues with their failed items, and pauses and resumes them. */

import { Page, badge, filterChanges, noneOf, readBelow, textOf } from '../applications.js';
import { Opener, Table, html, matching, numberColumn, pageLink } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { FailedItems, loadFailedItems } from '../failed-items.js';
import { counted, duration, number, word } from '../format.js';
import { usePage } from '../pages.js';
import { readInstances } from '../processes.js';

/** Each refresh lists all items of each queue. */
export const reloadMillis = 5000;

/** `failed` has the failed items of the expanded queue. `itemFilter` and `start` select those that are shown. */
export const initialState = () => ({ filter: '', failed: null, itemFilter: '', start: 0 });

export async function load({ api, ensemble, parameters, state }) {
  const answer = await readBelow(api, 'queues', parameters);
  const queue = answer.queues?.find((one) => one.queue === parameters.path);
  const list = listOf(queue, parameters.list);
  const last = queue && state.failed?.path === queue.queue && state.failed.list === list ? state.failed : null;
  const failed = queue ? await loadFailedItems(api, queue, list, last) : null;
  const instances = failed?.items.length ? await readInstances(api, ensemble) : [];
  const selection = last ? {} : { itemFilter: '', start: 0 };
  return { answer, instances, changes: { failed, ...selection, ...filterChanges(state, parameters.root) } };
}

/** Unless the URL chooses, a queue opens on a list that has items. */
function listOf(queue, chosen) {
  const isRetrying = chosen ? chosen === 'retrying' : queue?.deadLetters === 0 && queue.failingSince;
  return isRetrying ? 'retrying' : 'dead_letters';
}

export function View({ answer, instances }) {
  const { filter, failed } = usePage().state;
  const queues = answer.queues ?? [];
  const sum = (field) => queues.reduce((total, queue) => total + queue[field], 0);
  const contents = `${counted(sum('depth'), 'item')} and ${counted(sum('deadLetters'), 'dead letter')}`;
  const isOpen = (queue) => queue.queue === failed?.path;
  const columns = [
    { title: 'Queue', cell: (queue) => html`<${Opener} path=${queue.queue} />`, sort: (queue) => queue.queue },
    numberColumn('Depth', 'depth'),
    numberColumn('Delayed', 'delayed'),
    { title: 'Oldest item', number: true, cell: (queue) => (queue.oldest ? duration(age(queue)) : '–'), sort: age },
    { title: 'Consumers', cell: consumerCell, sort: (queue) => queue.claimed + queue.idleConsumers },
    { title: 'Failing for', number: true, cell: (queue) => html`<${Failing} queue=${queue} />` },
    numberColumn('Dead letters', 'deadLetters', (count) => (count > 0 ? badge(number(count), 'error') : '0')),
    { title: '', number: true, cell: (queue) => html`<${PauseButton} queue=${queue} />` },
  ];
  return html`
    <${Page} title="Queues" summary="${counted(queues.length, 'queue')} with ${contents}." answer=${answer}>
      <${Table} rows=${matching(queues, filter, searchText)} columns=${columns}
        empty=${noneOf('queues', queues, answer)}
        row=${(queue) => ({ key: queue.queue, class: isOpen(queue) ? 'chosen' : null })}
        below=${(queue) => isOpen(queue) && html`<${FailedItems} queue=${queue} instances=${instances} />`} />
    <//>`;
}

const age = (queue) => (queue.oldest ? Math.max(0, Date.now() - Date.parse(queue.oldest)) : 0);

const searchText = (queue) => textOf(queue.queue, consumersOf(queue)[0]);

/** Returns a label, and the level of its badge if it has one. */
function consumersOf({ claimed, idleConsumers: idle, oldest, paused }) {
  if (paused) {
    return ['Paused', 'warning'];
  }
  return claimed + idle > 0
    ? [`${number(idle)} idle, ${counted(claimed, 'item')} claimed`]
    : ['None', oldest ? 'warning' : 'quiet'];
}

function consumerCell(queue) {
  const [label, level] = consumersOf(queue);
  return level ? badge(label, level) : label;
}

function Failing({ queue: { queue: path, failingSince } }) {
  const { root } = usePage().parameters;
  if (failingSince === null) {
    return '–';
  }
  const time = duration(Math.max(0, Date.now() - Date.parse(failingSince)));
  return html`<a href=${pageLink({ root, path, list: 'retrying' })}>${badge(time, 'warning')}</a>`;
}

function PauseButton({ queue: { queue: path, paused } }) {
  const { ensemble } = usePage();
  const [label, verb] = paused ? ['Resume', 'resume'] : ['Pause', 'pause'];
  const question = () => ({
    title: `${label} this queue?`,
    facts: [['Queue', path]],
    consequences: paused
      ? 'Consumers take items again. Items that have failed still wait for their next attempt.'
      : 'No consumer takes an item until the queue is resumed, even after a restart. Running items finish, and puts continue.',
    shell: ensemble.shell(`queues --${verb} ${word(path)}`),
    command: {
      name: `${verb}_queue`,
      parameters: { path },
      report: ({ changed }) => (changed ? '' : `The queue had already been ${verb}d.`),
    },
  });
  return html`<${ChangeButton} question=${question}>${label}…<//>`;
}
