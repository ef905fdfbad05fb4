/** Interprets queues of ephemeral sequential znodes as locks and elections. This file has no access to the page. */

const KINDS = [
  [/__READ__|__rlock__|__WRIT__/, 'read-write lock'],
  [/(^|-)lock-|__lock__/, 'lock'],
  [/(^|-)latch-/, 'election'],
  [/(^|-)lease-/, 'semaphore'],
];
const READER = /__READ__|__rlock__/;
const OWNER_MARK = 'baton-owner/1 ';

/** Returns the kind of recipe that created these znodes. kazoo names a writer's znode like a plain lock's, so only a reader reveals a read-write lock. */
export const kindOf = (names) => KINDS.find(([pattern]) => names.some((name) => pattern.test(name)))?.[1] ?? 'queue';

/** Parses the owner information that a client has stored in its znode. */
export function ownerOf(data) {
  if (!data) {
    return {};
  }
  if (!data.startsWith(OWNER_MARK)) {
    return { note: data };
  }
  return Object.fromEntries(data.slice(OWNER_MARK.length).split(' ').map((field) => {
    const equals = field.indexOf('=');
    return [field.slice(0, equals), unescaped(field.slice(equals + 1))];
  }));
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
  (holder.name.endsWith('0000000000') || holder.fencing_token === childrenZxid ? holder.created : null);

/** Returns how many participants hold the lock: the first one, or all readers before the first writer. */
export function holderCount(names) {
  if (kindOf(names) === 'semaphore') {
    return names.length;
  }
  const writer = names.findIndex((name) => !READER.test(name));
  return Math.max(1, writer < 0 ? names.length : writer);
}
