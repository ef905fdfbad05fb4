/** Shows the work queues, and requeues and purges their dead letters. */

import { Page, Refused, badge, noneOf, readBelow } from '../applications.js';
import { Filter, Opener, Table, html, matching, numberColumn, when } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { counted, duration, number, word } from '../format.js';
import { Failure } from '../identity.js';
import { usePage } from '../pages.js';

/** Each refresh lists all items of each queue. */
export const reloadMillis = 5000;

/** While their number stays the same, dead letters are reloaded the less often, the more there are. */
const RELOAD_MILLIS_PER_LETTER = 30;
const ROWS_PER_PAGE = 20;

const CONSEQUENCES = {
  Requeue: 'Consumers receive the work again, with a full set of attempts.',
  Purge: 'The work is deleted, and never done. Dead letters that arrive in the meantime are kept.',
};

/** `dead` has the dead letters of the expanded queue. `letterFilter` and `start` select those that are shown. */
export const initialState = () => ({ filter: '', dead: null, letterFilter: '', start: 0 });

export async function load({ api, parameters, state }) {
  const answer = await readBelow(api, 'queues', parameters);
  const queue = answer.queues?.find((one) => one.queue === parameters.path);
  const isSameQueue = queue !== undefined && state.dead?.path === queue.queue;
  const dead = queue ? await loadDeadLetters(api, queue, isSameQueue ? state.dead : null) : null;
  return { answer, changes: isSameQueue ? { dead } : { dead, letterFilter: '', start: 0 } };
}

async function loadDeadLetters(api, { queue: path, deadLetters: count }, last) {
  if (last?.letters?.length === count && Date.now() < last.expires) {
    return last;
  }
  try {
    const { letters, refused } = await api.read('dead_letters', { path });
    const expires = Date.now() + letters.length * RELOAD_MILLIS_PER_LETTER;
    return { path, letters: letters.reverse(), refused, expires };
  } catch (failure) {
    return { path, failure };
  }
}

export function View({ answer }) {
  const { filter, dead } = usePage().state;
  const queues = answer.queues ?? [];
  const sum = (field) => queues.reduce((total, queue) => total + queue[field], 0);
  const contents = `${counted(sum('depth'), 'item')} and ${counted(sum('deadLetters'), 'dead letter')}`;
  const isOpen = (queue) => queue.queue === dead?.path;
  const columns = [
    { title: 'Queue', cell: (queue) => html`<${Opener} path=${queue.queue} />`, sort: (queue) => queue.queue },
    numberColumn('Depth', 'depth'),
    numberColumn('Delayed', 'delayed'),
    { title: 'Oldest item', number: true, cell: (queue) => (queue.oldest ? duration(age(queue)) : '–'), sort: age },
    { title: 'Consumers', cell: consumers, sort: (queue) => queue.claimed + queue.idleConsumers },
    numberColumn('Dead letters', 'deadLetters', (count) => (count > 0 ? badge(number(count), 'error') : '0')),
  ];
  return html`
    <${Page} title="Queues" summary="${counted(queues.length, 'queue')} with ${contents}." answer=${answer}>
      <${Table} rows=${matching(queues, filter, (queue) => queue.queue)} columns=${columns}
        empty=${noneOf('queues', queues, answer)}
        row=${(queue) => ({ key: queue.queue, class: isOpen(queue) ? 'chosen' : null })}
        below=${(queue) => isOpen(queue) && html`<${DeadLetters} queue=${queue} />`} />
    <//>`;
}

const age = (queue) => (queue.oldest ? Math.max(0, Date.now() - Date.parse(queue.oldest)) : 0);

function consumers({ claimed, idleConsumers: idle, oldest, paused }) {
  if (paused) {
    return badge('Paused', 'warning');
  }
  return claimed + idle > 0
    ? `${number(claimed)} busy, ${number(idle)} idle`
    : badge('None', oldest ? 'warning' : 'quiet');
}

function DeadLetters({ queue }) {
  const { state, update } = usePage();
  const { letters, refused, failure } = state.dead;
  if (failure) {
    return html`
      <${Failure} error=${failure} />
      <${LetterButton} verb="Requeue" queue=${queue} letters=${null}>Requeue all…<//>`;
  }
  if (letters.length === 0 && refused.length === 0) {
    return html`<p class="quiet">This queue has no dead letters.</p>`;
  }
  const found = matching(letters, state.letterFilter, (letter) => `${letter.id} ${letter.lastError} ${letter.value}`);
  const all = found.length === letters.length && refused.length === 0;
  const start = state.start < found.length ? state.start : 0;
  const turnTo = (first) => update({ start: first });
  return html`
    <${Refused} paths=${refused} />
    <div class="row scope">
      <${Filter} hint="Filter by error, value or ID" value=${state.letterFilter}
        changed=${(letterFilter) => update({ letterFilter, start: 0 })} />
      ${found.length > 0 && html`<${BulkButtons} queue=${queue} found=${found} all=${all} />`}
    </div>
    <${LetterTable} queue=${queue} letters=${found.slice(start, start + ROWS_PER_PAGE)} />
    ${found.length > ROWS_PER_PAGE && html`<${Pager} start=${start} total=${found.length} turnTo=${turnTo} />`}`;
}

function BulkButtons({ queue, found, all }) {
  const which = all ? 'all' : `these ${number(found.length)}`;
  return html`
    <${LetterButton} verb="Requeue" queue=${queue} letters=${all ? null : found}>Requeue ${which}…<//>
    <${LetterButton} verb="Purge" queue=${queue} letters=${found}>Purge ${which}…<//>`;
}

function LetterTable({ queue, letters }) {
  const buttons = (letter) => html`
    <${LetterButton} verb="Requeue" queue=${queue} letters=${[letter]}>Requeue…<//>
    <${LetterButton} verb="Purge" queue=${queue} letters=${[letter]}>Purge…<//>`;
  const columns = [
    { title: 'Failed', cell: (letter) => when(Date.parse(letter.failedAt)) },
    { title: 'Attempts', number: true, cell: (letter) => letter.attempts },
    { title: 'Last error', wide: true, cell: (letter) => expandable(letter.lastError) },
    { title: 'Value', wide: true, cell: (letter) => html`<code>${expandable(letter.value)}</code>` },
    { title: '', number: true, cell: buttons },
  ];
  return html`
    <${Table} rows=${letters} columns=${columns} row=${(letter) => ({ key: letter.id + letter.failedAt })}
      empty="No dead letters match." />`;
}

function Pager({ start, total, turnTo }) {
  const end = start + ROWS_PER_PAGE;
  const button = (label, to) => html`
    <button type="button" disabled=${to < 0 || to >= total} onClick=${() => turnTo(to)}>${label}</button>`;
  return html`
    <div class="row">
      ${button('Newer', start - ROWS_PER_PAGE)}
      ${button('Older', end)}
      <span class="quiet">${number(start + 1)} to ${number(Math.min(total, end))} of ${number(total)}</span>
    </div>`;
}

/** Shows the first lines of a text, and all of it while it has the focus. */
const expandable = (text) => html`<div class="excerpt" tabindex="0">${text}</div>`;

/** @param letters the dead letters to change, or null for all */
function LetterButton({ verb, queue, letters, children }) {
  const { update, reload } = usePage();
  const done = () => {
    // The dead letters have changed, even if new ones have kept their number the same.
    update(({ dead }) => ({ dead: dead && { ...dead, expires: 0 } }));
    reload();
  };
  return html`<${ChangeButton} question=${() => ({ ...letterChange(verb, queue, letters), done })}>${children}<//>`;
}

function letterChange(verb, queue, letters) {
  const count = letters?.length ?? queue.deadLetters;
  const one = letters?.length === 1 ? letters[0] : null;
  const command = `baton queues --${verb.toLowerCase()} ${word(queue.queue)}`;
  return {
    title: `${verb} ${counted(count, 'dead letter')}?`,
    facts: [
      ['Queue', queue.queue],
      ...(one
        ? [
            ['ID', one.id],
            ['Value', expandable(one.value)],
            ['Last error', expandable(one.lastError)],
          ]
        : []),
    ],
    consequences: CONSEQUENCES[verb],
    shell: one ? `${command} --id ${word(one.id)}` : count === queue.deadLetters && command,
    command: {
      name: verb.toLowerCase(),
      parameters: { path: queue.queue },
      body: letters
        ?.toReversed()
        .map((letter) => letter.id)
        .join('\n'),
      report: (result) => `${verb}d ${counted(result.count, 'dead letter')}.`,
    },
  };
}
