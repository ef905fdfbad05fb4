/**
 * Interprets queues of ephemeral sequential znodes as locks and elections. The rules must match those of
 * `AdmissionRule` and `LockInspector` in the recipes. This file has no access to the page.
 */

import { childPath, decoded, text } from './format.js';

/**
 * The label before the sequence number shows the recipe. Other sequential znodes, such as those of a work queue, have
 * none.
 */
const KINDS = [
  [/(__READ__|__rlock__|__WRIT__)-?\d{9,10}$/, 'read-write lock'],
  [/((^|-)lock-|__lock__)-?\d{9,10}$/, 'lock'],
  [/(^|-)latch--?\d{9,10}$/, 'election'],
  [/(^|-)lease--?\d{9,10}$/, 'semaphore'],
];
const READER = /__READ__|__rlock__/;
const OWNER_MARK = 'baton-owner/1 ';

/**
 * Returns the kind of lock that these znodes belong to, if any. kazoo names a writer's znode like a plain lock's, so
 * only a reader reveals a read-write lock.
 */
export const kindOf = (names) => KINDS.find(([pattern]) => names.some((name) => pattern.test(name)))?.[1];

/** Parses the owner information that a client has stored in its znode. */
function ownerOf(data) {
  if (!data) {
    return {};
  }
  if (!data.startsWith(OWNER_MARK)) {
    return { note: data };
  }
  return Object.fromEntries(
    data
      .slice(OWNER_MARK.length)
      .split(' ')
      .map((field) => {
        const equals = field.indexOf('=');
        return [field.slice(0, equals), unescaped(field.slice(equals + 1))];
      }),
  );
}

function unescaped(value) {
  return value.replace(/%([0-9A-F]{2})/g, (_, code) => String.fromCharCode(parseInt(code, 16)));
}

/**
 * Returns when a holder acquired its lock, or null if that is unknown. A znode only records when its client joined the
 * queue. That is also when it acquired the lock if it was the first ever, or if the queue has not changed since.
 * @param childrenZxid the last change to the queue, if the server reports it
 */
const heldSince = (holder, childrenZxid) =>
  holder.name.endsWith('0000000000') || holder.fencing_token === childrenZxid ? holder.created : null;

/**
 * Returns how many participants hold the lock: the first one, or all readers before the first writer. A writer that
 * also reads has two znodes with the same number.
 */
function holderCount(names) {
  const writer = names.findIndex((name) => !READER.test(name));
  const twins = names.filter((name) => name.slice(-10) === names[0].slice(-10)).length;
  return Math.max(twins, writer < 0 ? names.length : writer);
}

/** Returns a semaphore's permits without those that its first waiter may only have requested, as LockInspector does. */
function granted(permits, first) {
  return permits.filter((permit, i) => {
    const mayBeRequested =
      permit.session_id === first?.session_id && BigInt(permit.fencing_token) > BigInt(first.fencing_token);
    const isOfSameOwner = first?.owner.thread !== undefined && permit.data === first.data;
    return !mayBeRequested || (i < permits.length - 1 && (i === 0 || !isOfSameOwner));
  });
}

/**
 * Returns the participants among a znode's children. The server lists every ephemeral sequential child, but the recipes
 * ignore those without a label: another program's `backup-0000000000` neither holds the lock nor waits for it.
 */
function participantsOf({ path, participants, children_zxid: childrenZxid }) {
  return participants
    .filter((one) => kindOf([one.name]))
    .map((one) => {
      const data = decoded(one.data);
      const owner = ownerOf(data && text(data));
      return { ...one, path: childPath(path, one.name), owner, held: heldSince(one, childrenZxid) };
    });
}

/**
 * Returns the locks that have a holder, with their `holders` and `waiters`. A lock's `path` is the parent of its
 * holders.
 * @param queues the `locks` in the response to the `locks` command
 */
export function locksOf(queues) {
  const byPath = new Map(queues.map((queue) => [queue.path, participantsOf(queue)]));
  const merged = new Set();
  const locks = [...byPath].map(([path, participants]) => {
    const names = participants.map((one) => one.name);
    const lock = { path, kind: kindOf(names) };
    if (lock.kind !== 'semaphore') {
      const count = holderCount(names);
      return { ...lock, holders: participants.slice(0, count), waiters: participants.slice(count) };
    }
    // A semaphore's waiters queue for a mutex beside its permits, so even that mutex's holder waits.
    const parent = /^(.*)\/leases$/.exec(path)?.[1];
    const mutex = parent === undefined ? null : `${parent}/locks`;
    merged.add(mutex);
    const waiters = byPath.get(mutex) ?? [];
    return { ...lock, holders: granted(participants, waiters[0]), waiters };
  });
  return locks.filter((lock) => lock.holders.length > 0 && !merged.has(lock.path));
}
