/** Interprets queues of ephemeral sequential znodes as locks and elections. This file has no access to the page. */

/**
 * The label before the sequence number shows the recipe. Other sequential znodes, such as those of a work queue, have
 * none.
 */
const KINDS = [
  [/(__READ__|__rlock__|__WRIT__)-?\d+$/, 'read-write lock'],
  [/((^|-)lock-|__lock__)-?\d+$/, 'lock'],
  [/(^|-)latch--?\d+$/, 'election'],
  [/(^|-)lease--?\d+$/, 'semaphore'],
];
const READER = /__READ__|__rlock__/;
const OWNER_MARK = 'baton-owner/1 ';

/**
 * Returns the kind of lock that these znodes belong to, if any. kazoo names a writer's znode like a plain lock's, so
 * only a reader reveals a read-write lock.
 */
export const kindOf = (names) => KINDS.find(([pattern]) => names.some((name) => pattern.test(name)))?.[1];

/** Parses the owner information that a client has stored in its znode. */
export function ownerOf(data) {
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

function unescaped(text) {
  return text.replace(/%([0-9A-F]{2})/g, (_, code) => String.fromCharCode(parseInt(code, 16)));
}

/**
 * Returns when a holder acquired its lock, or null if that is unknown. A znode only records when its client joined the
 * queue. That is also when it acquired the lock if it was the first ever, or if the queue has not changed since.
 * @param childrenZxid the last change to the queue, if the server reports it
 */
export const heldSince = (holder, childrenZxid) =>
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

/** Splits the participants of each queue into holders and waiters, and leaves out what is no lock or has no holder. */
export function locksOf(queues) {
  const byPath = new Map(queues.map((queue) => [queue.path, queue]));
  const merged = new Set();
  const locks = queues.map(({ participants, ...lock }) => {
    const names = participants.map((one) => one.name);
    const kind = kindOf(names);
    if (kind !== 'semaphore') {
      const count = holderCount(names);
      return { ...lock, kind, holders: participants.slice(0, count), waiters: participants.slice(count) };
    }
    // A semaphore's waiters queue for a mutex beside its permits, so even that mutex's holder waits.
    const mutex = lock.path.endsWith('/leases') ? lock.path.replace(/leases$/, 'locks') : null;
    merged.add(mutex);
    const waiters = byPath.get(mutex)?.participants ?? [];
    return { ...lock, kind, holders: granted(participants, waiters[0]), waiters };
  });
  return locks.filter((lock) => lock.kind && lock.holders.length > 0 && !merged.has(lock.path));
}
