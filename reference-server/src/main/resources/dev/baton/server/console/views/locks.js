/** Shows the holders and waiters of all locks and elections. */

import { read } from '../api.js';
import { Command, Filter, Table, breakable, html, when } from '../components.js';
import { supports } from '../ensemble.js';
import { counted, decoded, duration, number, text, time, word } from '../format.js';
import { confirmChange } from '../identity.js';
import { Queue } from '../pictures/queue.js';
import { heldSince, locksOf, ownerOf } from '../participants.js';

let filter = '';

export async function load() {
  const { locks, participants_left: left } = await read('locks');
  const queues = locks.map(({ path, participants, children_zxid: childrenZxid }) => ({
    path,
    participants: participants.map((one) => {
      const data = decoded(one.data);
      const owner = ownerOf(data && text(data));
      return { ...one, path: path === '/' ? `/${one.name}` : `${path}/${one.name}`, owner, held: heldSince(one, childrenZxid) };
    }),
  }));
  return { locks: locksOf(queues), left };
}

/** The URL selects the lock whose queue is expanded. */
export function View({ locks, left, parameters, reload, redraw }) {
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
    ${!supports('release_lock') && html`<p class="quiet">To remove a holder that hangs:</p><${Command} text=${releaseCommand(lock)} />`}
    <p><a href="#/tree?path=${encodeURIComponent(lock.path)}">Show in the tree</a></p>`;
  return html`
    <h1>Locks and leaders</h1>
    <p class="quiet">${counted(locks.length, 'lock')} held, ${counted(waiting, 'waiting client')}.</p>
    ${left > 0 && html`<p class="notice warning">This list is incomplete: it omits ${counted(left, 'participant')} that you do not have permission to read, or that exceed the size limit. <code>baton locks PATH</code> shows all locks below a path.</p>`}
    <${Filter} hint="Filter by path, host or thread" value=${filter} changed=${(value) => { filter = value; redraw(); }} />
    <${Table} rows=${shown} empty=${locks.length === 0 && !left ? 'No locks are held, and no elections are running.' : 'No locks match.'}
      row=${(lock) => ({ key: lock.path, class: isOpen(lock) ? 'chosen' : null })} below=${(lock) => isOpen(lock) && queue(lock)}
      columns=${[
        { title: 'Path', wide: true, cell: path, sort: (lock) => lock.path },
        { title: 'Kind', cell: (lock) => lock.kind, sort: (lock) => lock.kind },
        { title: 'Holder', wide: true, cell: (lock) => lock.holders.map((one) => html`<div>${who(one)}</div>`) },
        { title: 'Time', cell: (lock) => since(lock.holders[0]), sort: (lock) => lock.holders[0].created },
        { title: 'Waiting', number: true, cell: (lock) => number(lock.waiters.length), sort: (lock) => lock.waiters.length },
        supports('release_lock') && { title: '', number: true, cell: (lock) => html`<button type="button" onClick=${() => release(lock, reload)}>Release…</button>` },
      ]} />`;
}

const since = (holder) => (holder.held === null
  ? html`<span title="It may have waited for most of this time.">Queued since</span> ${when(holder.created)}`
  : `Held for ${duration(Math.max(0, Date.now() - holder.held))}`);

function who(one) {
  const { service, instance, host, pid, thread, note } = one.owner;
  const name = [service, instance].filter(Boolean).join(' ');
  const place = [host, pid && pid !== '0' && `process ${pid}`, thread].filter(Boolean).join(', ');
  return [name, place].filter(Boolean).join(' · ') || note || `session ${one.session_id}`;
}

/** `baton locks` does not recognize elections. */
const releaseCommand = ({ path, kind, holders }) => (kind === 'election' ? `baton delete ${word(holders[0].path)}`
  : `baton locks --release ${word(kind === 'semaphore' ? path.replace(/(.)\/leases$/, '$1') : path)}`);

function release({ path, kind, holders, waiters }, done) {
  confirmChange({
    title: `Release ${path}?`,
    facts: [
      [holders.length === 1 ? 'Holder' : 'Holders', holders.map((one) => html`<div>${who(one)}, ${one.held === null ? 'queued' : 'holding'} since ${time(one.created)}</div>`)],
      ['Next', waiters.length > 0 ? who(waiters[0]) : 'No clients are waiting.'],
    ],
    consequences: `The holder loses the ${kind}, and the next client acquires it immediately. The old holder may still be running:`
      + ' only resources that check the fencing token are protected from it.',
    shell: releaseCommand({ path, kind, holders }),
    command: {
      name: 'release_lock',
      parameters: { path, holders: holders.map((one) => one.fencing_token).join(',') },
      report: ({ released }) => (released === 0 ? 'The holder had already released it.' : ''),
    },
    done,
  });
}
