/** Shows who holds a lock or leads, and who waits. */

import { read } from '../api.js';
import { Filter, Table, breakable, html, when } from '../components.js';
import { counted, decoded, number, text, time, word } from '../format.js';
import { confirmChange } from '../identity.js';
import { Queue } from '../pictures/queue.js';
import { holderCount, kindOf, ownerOf } from '../queues.js';

let filter = '';

export async function load() {
  const { locks, read_only: readOnly } = await read('locks');
  const known = locks.map(({ path, participants }) => {
    const all = participants.map((one) => {
      const data = decoded(one.data);
      return { ...one, path: path === '/' ? `/${one.name}` : `${path}/${one.name}`, owner: ownerOf(data && text(data)) };
    });
    const names = participants.map((one) => one.name);
    const holders = holderCount(names);
    return { path, kind: kindOf(names), holders: all.slice(0, holders), waiters: all.slice(holders) };
  });
  return { locks: known, readOnly };
}

/** The address names the lock whose queue is open. */
export function View({ locks, readOnly, parameters, reload, redraw }) {
  const shown = locks.filter((lock) =>
    JSON.stringify([lock.path, ...[...lock.holders, ...lock.waiters].map((one) => one.owner)]).includes(filter));
  const waiting = locks.reduce((sum, lock) => sum + lock.waiters.length, 0);
  const isOpen = (lock) => lock.path === parameters.path;
  const path = (lock) => html`
    <a class="opens" data-match aria-expanded=${String(isOpen(lock))} href=${isOpen(lock) ? '#/locks' : `#/locks?path=${encodeURIComponent(lock.path)}`}>
      ${breakable(lock.path)}
    </a>`;
  const queue = (lock) => html`
    <${Queue} lock=${lock} who=${who} />
    <p><a href="#/tree?path=${encodeURIComponent(lock.path)}">Show the znodes</a></p>`;
  return html`
    <h1>Locks and leaders</h1>
    <p class="quiet">${counted(locks.length, 'holder')}, ${counted(waiting, 'waiting client')}.</p>
    <${Filter} hint="Filter by path, host or thread" value=${filter} changed=${(value) => { filter = value; redraw(); }} />
    <${Table} rows=${shown} empty=${locks.length === 0 ? 'No client holds a lock or leads.' : 'No lock matches.'}
      row=${(lock) => ({ key: lock.path, class: isOpen(lock) ? 'chosen' : null })} below=${(lock) => isOpen(lock) && queue(lock)}
      columns=${[
        { title: 'Path', wide: true, cell: path, sort: (lock) => lock.path },
        { title: 'Kind', cell: (lock) => lock.kind, sort: (lock) => lock.kind },
        { title: 'Holder', wide: true, cell: (lock) => lock.holders.map((one) => html`<div>${who(one)}</div>`) },
        { title: 'Since', cell: (lock) => when(lock.holders[0].created), sort: (lock) => lock.holders[0].created },
        { title: 'Waiting', number: true, cell: (lock) => number(lock.waiters.length), sort: (lock) => lock.waiters.length },
        { title: '', number: true, cell: (lock) => html`<button type="button" onClick=${() => release(lock, readOnly, reload)}>Release …</button>` },
      ]} />`;
}

function who(one) {
  const { service, instance, host, pid, thread, note } = one.owner;
  const name = [service, instance].filter(Boolean).join(' ');
  const place = [host, pid && pid !== '0' && `process ${pid}`, thread].filter(Boolean).join(', ');
  return [name, place].filter(Boolean).join(' · ') || note || `session ${one.session_id}`;
}

function release({ path, kind, holders, waiters }, readOnly, done) {
  confirmChange({
    title: `Release ${path}?`,
    facts: [
      [holders.length === 1 ? 'Holder' : 'Holders', holders.map((one) => html`<div>${who(one)}, since ${time(one.created)}</div>`)],
      ['Next', waiters.length > 0 ? who(waiters[0]) : 'No client waits.'],
    ],
    consequences: `The holder loses the ${kind}, and the next client gets it at once. The old holder can still be at work:`
      + ' only resources that check the fencing token are safe from it.',
    shell: `baton locks --release ${word(path)}`,
    order: readOnly ? null : {
      name: 'release_lock',
      parameters: { path, holders: holders.map((one) => one.fencing_token).join(',') },
      report: ({ released }) => (released === 0 ? 'The holder had left already.' : ''),
    },
    done,
  });
}
