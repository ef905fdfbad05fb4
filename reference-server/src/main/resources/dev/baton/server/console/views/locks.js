/** Shows the holders and waiters of all locks and elections. */

import { Page, filterChanges, readBelow, textOf } from '../applications.js';
import { sessionLink } from '../clients.js';
import { Command, Filter, Opener, Table, html, matching, when } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { counted, duration, number, time, word } from '../format.js';
import { usePage } from '../pages.js';
import { locksOf } from '../participants.js';
import { Queue } from '../pictures/queue.js';
import { InstanceLinks, processText, readInstances } from '../processes.js';
import { treeLink } from '../znodes.js';

export const initialState = () => ({ filter: '' });

/** A server lists the locks of the whole tree. Without its admin port, `baton console` searches one subtree. */
export async function load({ api, ensemble, parameters: { root }, state }) {
  const canSearch = ensemble.supports('search_locks');
  const search = () => readBelow(api, 'search_locks', root ? { root } : {});
  const searchInstead = (error) => (canSearch && error.status !== 0 ? search() : Promise.reject(error));
  const answer = await (canSearch && root ? search() : api.read('locks').catch(searchInstead));
  const locks = locksOf(answer.locks ?? []);
  const instances = locks.length > 0 ? await readInstances(api, ensemble) : [];
  return { answer, locks, instances, changes: filterChanges(state, root) };
}

export function View({ answer, locks, instances }) {
  const { parameters, state, update } = usePage();
  const { participants_left: left, roots, failure, refused } = answer;
  const shown = matching(locks, state.filter, (lock) => shownText(lock, instances, lock.path === parameters.path));
  const waiting = locks.reduce((sum, lock) => sum + lock.waiters.length, 0);
  const summary = `${counted(locks.length, 'lock')} held, ${counted(waiting, 'waiting client')}.`;
  const none = roots ? `No locks are held below ${roots[0]}.` : 'No locks are held, and no elections are running.';
  const table = html`
    ${left > 0 && html`<${Incomplete} left=${left} />`}
    <${LockTable} locks=${shown} instances=${instances}
      empty=${locks.length > 0 || left || refused?.length ? 'No locks match.' : none} />`;
  if (roots || failure) {
    return html`<${Page} title="Locks" summary=${summary} answer=${answer}><${Searched} root=${roots?.[0]} />${table}<//>`;
  }
  return html`
    <h1>Locks and leaders</h1>
    <p class="quiet">${summary}</p>
    <${Filter} hint="Filter by path, host or thread" value=${state.filter} changed=${(filter) => update({ filter })} />
    ${table}`;
}

function shownText({ path, kind, holders, waiters }, instances, isOpen) {
  const processes = holders.map((one) => processText(processOf(one), instances));
  return textOf(path, kind, holders.map(who), processes, isOpen && waiters.map(who));
}

const Searched = ({ root }) => html`
  <p class="quiet">
    This list has only the locks below ${root}, and no elections.${' '}
    To see all of both, start <code>baton console</code> with <code>--admin</code> and the address of an admin port.
  </p>`;

const Incomplete = ({ left }) => html`
  <p class="notice warning">
    This list is incomplete: it omits ${counted(left, 'participant')} that you do not have permission to read,${' '}
    or that exceed the size limit. <code>baton locks PATH</code> shows all locks below a path.
  </p>`;

/** The URL selects the lock whose queue is expanded. */
function LockTable({ locks, instances, empty }) {
  const { ensemble, parameters } = usePage();
  const canRelease = ensemble.supports('release_lock');
  const isOpen = (lock) => lock.path === parameters.path;
  const link = (lock) => html`<${Opener} path=${lock.path} />`;
  const button = (lock) => html`<${ChangeButton} question=${() => release(lock, ensemble)}>Release…<//>`;
  const holder = (one) =>
    html`<div>${who(one)}<${InstanceLinks} name=${processOf(one)} instances=${instances} /></div>`;
  const columns = [
    { title: 'Path', wide: true, cell: link, sort: (lock) => lock.path },
    { title: 'Kind', cell: (lock) => lock.kind, sort: (lock) => lock.kind },
    { title: 'Holder', wide: true, cell: (lock) => lock.holders.map(holder) },
    { title: 'Time', cell: (lock) => since(lock.holders[0]), sort: (lock) => lock.holders[0].created },
    {
      title: 'Waiting',
      number: true,
      cell: (lock) => number(lock.waiters.length),
      sort: (lock) => lock.waiters.length,
    },
    canRelease && { title: '', number: true, cell: button },
  ];
  return html`
    <${Table} rows=${locks} columns=${columns} empty=${empty}
      row=${(lock) => ({ key: lock.path, class: isOpen(lock) ? 'chosen' : null })}
      below=${(lock) => isOpen(lock) && html`<${Details} lock=${lock} command=${!canRelease && releaseCommand(lock, ensemble)} />`} />`;
}

const Details = ({ lock, command }) => html`
  <${Queue} lock=${lock} who=${who} />
  ${command && html`<p class="quiet">To remove a holder that hangs:</p><${Command} text=${command} />`}
  <p><a href=${treeLink(lock.path)}>Show in the tree</a></p>
  ${lock.holders.map((one) => html`<p><a href=${sessionLink(one.session_id)}>Show the session of ${who(one)}</a></p>`)}`;

const since = (holder) =>
  holder.held === null
    ? html`<span title="It may have waited for most of this time.">Queued since</span> ${when(holder.created)}`
    : `Held for ${duration(Math.max(0, Date.now() - holder.held))}`;

/** Returns `host:pid`, which is how the other pages name a process. */
const processOf = ({ owner: { host, pid } }) => [host, pid !== '0' && pid].filter(Boolean).join(':');

function who(one) {
  const { service, instance, thread, note } = one.owner;
  const name = [service, instance].filter(Boolean).join(' ');
  const place = [processOf(one), thread].filter(Boolean).join(', ');
  return [name, place].filter(Boolean).join(' · ') || note || `session ${one.session_id}`;
}

/** Names each holder's znode. `baton locks --release` would also free nested locks, and holders that came later. */
const releaseCommand = ({ holders }, ensemble) =>
  holders.map((holder) => ensemble.shell(`delete ${word(holder.path)}`)).join('; ');

function release(lock, ensemble) {
  const { path, kind, holders, waiters } = lock;
  const holder = (one) => html`
    <div>${who(one)}, ${one.held === null ? 'queued' : 'holding'} since ${time(one.created)}</div>`;
  return {
    title: `Release ${path}?`,
    facts: [
      [holders.length === 1 ? 'Holder' : 'Holders', holders.map(holder)],
      ['Next', waiters.length > 0 ? who(waiters[0]) : 'No clients are waiting.'],
    ],
    consequences:
      `The holder loses the ${kind}, and the next client acquires it immediately.` +
      ' The old holder may still be running: only resources that check the fencing token are protected from it.',
    shell: releaseCommand(lock, ensemble),
    command: {
      name: 'release_lock',
      parameters: { path, holders: holders.map((one) => one.fencing_token).join(',') },
      report: ({ released }) => (released === 0 ? 'The holder had already released it.' : ''),
    },
  };
}
