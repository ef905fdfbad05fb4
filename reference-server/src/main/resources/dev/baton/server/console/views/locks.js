/** Shows who holds a lock or leads, and who waits. */

import { read } from '../api.js';
import { h, table } from '../dom.js';
import { ago, counted, decoded, number, text, time, word } from '../format.js';
import { confirmChange } from '../identity.js';
import { holderCount, kindOf, ownerOf } from '../queues.js';

let filter = '';

async function load() {
  const { locks, read_only: readOnly } = await read('locks');
  const known = locks.map(({ path, participants }) => {
    const all = participants.map((one) => {
      const data = decoded(one.data);
      return { ...one, path: path === '/' ? `/${one.name}` : `${path}/${one.name}`, owner: ownerOf(data && text(data)) };
    });
    const holders = holderCount(participants.map((one) => one.name));
    return { path, kind: kindOf(participants[0].name), holders: all.slice(0, holders), waiters: all.slice(holders) };
  });
  return { locks: known, readOnly };
}

function render({ locks, readOnly }, { reload }) {
  const shown = locks.filter((lock) =>
    JSON.stringify([lock.path, ...[...lock.holders, ...lock.waiters].map((one) => one.owner)]).includes(filter));
  const waiting = locks.reduce((sum, lock) => sum + lock.waiters.length, 0);
  return [
    h('h1', {}, 'Locks and leaders'),
    h('p', { class: 'quiet' }, `${counted(locks.length, 'holder')}, ${counted(waiting, 'waiting client')}.`),
    h('input', {
      type: 'search', placeholder: 'Filter by path, host or thread', 'aria-label': 'Filter', value: filter,
      oninput: (event) => { filter = event.target.value; reload(); },
    }),
    table('locks', [
      { title: 'Path', wide: true, cell: (lock) => h('a', { href: `#/tree?path=${encodeURIComponent(lock.path)}` }, lock.path), sort: (lock) => lock.path },
      { title: 'Kind', cell: (lock) => lock.kind, sort: (lock) => lock.kind },
      { title: 'Holder', wide: true, cell: (lock) => lock.holders.map((one) => h('div', {}, who(one))) },
      { title: 'Since', cell: (lock) => h('span', { title: time(lock.holders[0].created) }, ago(lock.holders[0].created)), sort: (lock) => lock.holders[0].created },
      { title: 'Waiting', number: true, cell: waiters, sort: (lock) => lock.waiters.length },
      { title: '', number: true, cell: (lock) => h('button', { type: 'button', onclick: () => release(lock, readOnly, reload) }, 'Release …') },
    ], shown, { empty: 'No client holds a lock or leads.', changed: reload }),
  ];
}

function who(one) {
  const { service, instance, host, pid, thread, note } = one.owner;
  const name = [service, instance].filter(Boolean).join(' ');
  const place = [host, pid && pid !== '0' && `process ${pid}`, thread].filter(Boolean).join(', ');
  return [name, place].filter(Boolean).join(' · ') || note || `session ${one.session_id}`;
}

function waiters(lock) {
  return lock.waiters.length === 0 ? '0' : h('details', {}, h('summary', {}, number(lock.waiters.length)),
    h('ol', {}, lock.waiters.slice(0, 50).map((one) => h('li', {}, `${who(one)}, ${ago(one.created)}`))));
}

function release({ path, kind, holders, waiters }, readOnly, done) {
  confirmChange({
    title: `Release ${path}?`,
    facts: [
      [holders.length === 1 ? 'Holder' : 'Holders', holders.map((one) => h('div', {}, `${who(one)}, since ${time(one.created)}`))],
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

export default { title: 'Locks', load, render };
