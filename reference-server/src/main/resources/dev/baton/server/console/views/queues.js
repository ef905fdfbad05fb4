/** Shows the work queues, and requeues and purges their dead letters. */

import { read } from '../api.js';
import { Page, badge, matching, noneOf, opener, readBelow } from '../applications.js';
import { Filter, Table, html, when } from '../components.js';
import { counted, duration, number, word } from '../format.js';
import { Failure, confirmChange } from '../identity.js';

/** Each refresh lists all items of each queue. */
export const reloadMillis = 5000;

/** While their number stays the same, dead letters are reloaded the less often, the more there are. */
const RELOAD_MILLIS_PER_LETTER = 30;
const ROWS_PER_PAGE = 20;

const filter = { text: '' };

/** The dead letters of the expanded queue, and which of them the operator is looking at. */
let dead = {};

export async function load(parameters) {
  const answer = await readBelow('queues', parameters);
  const queue = answer.queues?.find((one) => one.queue === parameters.path);
  if (dead.path !== queue?.queue) {
    dead = { path: queue?.queue, filter: { text: '' }, start: 0 };
  }
  const loading = dead; // The operator may expand another queue in the meantime.
  if (queue && !(loading.letters?.length === queue.deadLetters && Date.now() < loading.expires)) {
    try {
      const { letters } = await read('dead_letters', { path: queue.queue });
      Object.assign(loading, { letters: letters.reverse(), failure: null, expires: Date.now() + letters.length * RELOAD_MILLIS_PER_LETTER });
    } catch (failure) {
      Object.assign(loading, { letters: null, failure });
    }
  }
  return { answer, dead: loading };
}

export function View(page) {
  const { answer, parameters } = page;
  const queues = answer.queues ?? [];
  const total = (field) => queues.reduce((sum, queue) => sum + queue[field], 0);
  const isOpen = (queue) => queue.queue === page.dead.path;
  const count = (title, field) => ({ title, number: true, cell: (queue) => number(queue[field]), sort: (queue) => queue[field] });
  return html`
    <${Page} ...${page} title="Queues" filter=${filter}
      summary="${counted(queues.length, 'queue')} with ${counted(total('depth'), 'item')} and ${counted(total('deadLetters'), 'dead letter')}.">
      <${Table} rows=${matching(queues, filter, (queue) => queue.queue)} empty=${noneOf('queues', queues, answer)}
        row=${(queue) => ({ key: queue.queue, class: isOpen(queue) ? 'chosen' : null })} below=${(queue) => isOpen(queue) && deadLetters(queue, page)}
        columns=${[
          { title: 'Queue', cell: (queue) => opener(queue.queue, parameters), sort: (queue) => queue.queue },
          count('Depth', 'depth'),
          count('Delayed', 'delayed'),
          { title: 'Oldest item', number: true, cell: (queue) => (queue.oldest ? duration(age(queue)) : '–'), sort: age },
          { title: 'Consumers', cell: consumers, sort: (queue) => queue.claimed + queue.idleConsumers },
          { ...count('Dead letters', 'deadLetters'), cell: (queue) => (queue.deadLetters > 0 ? badge(number(queue.deadLetters), 'error') : '0') },
        ]} />
    <//>`;
}

const age = (queue) => (queue.oldest ? Math.max(0, Date.now() - Date.parse(queue.oldest)) : 0);

const consumers = ({ claimed, idleConsumers: idle, oldest }) =>
  (claimed + idle > 0 ? `${number(claimed)} busy, ${number(idle)} idle` : badge('None', oldest ? 'warning' : 'quiet'));

function deadLetters(queue, { dead: state, reload, redraw }) {
  const done = () => {
    state.expires = 0;
    reload();
  };
  const button = (label, action, letters) => html`<button type="button" onClick=${() => action(queue, letters, done)}>${label}</button>`;
  if (state.failure) {
    return html`<${Failure} error=${state.failure} retry=${reload} />${button('Requeue all…', requeue, null)}`;
  }
  if (state.letters.length === 0) {
    return html`<p class="quiet">This queue has no dead letters.</p>`;
  }
  const found = matching(state.letters, state.filter, (letter) => `${letter.id} ${letter.lastError} ${letter.value}`);
  const all = found.length === state.letters.length;
  const start = state.start < found.length ? state.start : 0;
  const turn = (label, to) => html`
    <button type="button" disabled=${to < 0 || to >= found.length} onClick=${() => { state.start = to; redraw(); }}>${label}</button>`;
  return html`
    <div class="row scope">
      <${Filter} hint="Filter by error, value or ID" value=${state.filter.text} changed=${(text) => { state.filter.text = text; state.start = 0; redraw(); }} />
      ${found.length > 0 && [
        button(all ? 'Requeue all…' : `Requeue these ${number(found.length)}…`, requeue, all ? null : found),
        button(all ? 'Purge all…' : `Purge these ${number(found.length)}…`, purge, found)]}
    </div>
    <${Table} rows=${found.slice(start, start + ROWS_PER_PAGE)} row=${(letter) => ({ key: letter.id + letter.failedAt })} empty="No dead letters match." columns=${[
      { title: 'Failed', cell: (letter) => when(Date.parse(letter.failedAt)) },
      { title: 'Attempts', number: true, cell: (letter) => letter.attempts },
      { title: 'Last error', wide: true, cell: (letter) => expandable(letter.lastError) },
      { title: 'Value', wide: true, cell: (letter) => html`<code>${expandable(letter.value)}</code>` },
      { title: '', number: true, cell: (letter) => [button('Requeue…', requeue, [letter]), button('Purge…', purge, [letter])] },
    ]} />
    ${found.length > ROWS_PER_PAGE && html`
      <div class="row">
        ${turn('Newer', start - ROWS_PER_PAGE)}${turn('Older', start + ROWS_PER_PAGE)}
        <span class="quiet">${number(start + 1)} to ${number(Math.min(found.length, start + ROWS_PER_PAGE))} of ${number(found.length)}</span>
      </div>`}`;
}

/** Shows the first lines of a text, and all of it while it has the focus. */
const expandable = (text) => html`<div class="excerpt" tabindex="0">${text}</div>`;

/** @param letters the dead letters to change, or null for all */
function confirm(verb, queue, letters, done, consequences) {
  const count = letters?.length ?? queue.deadLetters;
  const one = letters?.length === 1 ? letters[0] : null;
  const command = `baton queues --${verb.toLowerCase()} ${word(queue.queue)}`;
  confirmChange({
    title: `${verb} ${counted(count, 'dead letter')}?`,
    facts: [['Queue', queue.queue], ...(one ? [['ID', one.id], ['Value', expandable(one.value)], ['Last error', expandable(one.lastError)]] : [])],
    consequences,
    shell: one ? `${command} --id ${word(one.id)}` : count === queue.deadLetters && command,
    command: {
      name: verb.toLowerCase(),
      parameters: { path: queue.queue },
      body: letters?.toReversed().map((letter) => letter.id).join('\n'),
      report: (result) => `${verb}d ${counted(result.count, 'dead letter')}.`,
    },
    done,
  });
}

const requeue = (queue, letters, done) =>
  confirm('Requeue', queue, letters, done, 'Consumers receive the work again, with a full set of attempts.');

const purge = (queue, letters, done) =>
  confirm('Purge', queue, letters, done, 'The work is deleted, and never done. Dead letters that arrive in the meantime are kept.');
