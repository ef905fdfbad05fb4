/** Reads queues of ephemeral sequential znodes as locks and elections. No access to the page, so tests can run it alone. */

const KINDS = [
  [/__READ__|__rlock__|__WRIT__/, 'read-write lock'],
  [/(^|-)lock-|__lock__/, 'lock'],
  [/(^|-)latch-/, 'election'],
  [/(^|-)lease-/, 'semaphore'],
];
const READER = /__READ__|__rlock__/;
const OWNER_MARK = 'baton-owner/1 ';

/** Returns what the recipe of these znodes is called. kazoo names a writer like a plain lock, so only a reader shows the difference. */
export const kindOf = (names) => KINDS.find(([pattern]) => names.some((name) => pattern.test(name)))?.[1] ?? 'queue';

/** Returns the owner that a client has written into its znode, as an object of texts. */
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

/** Returns how many participants hold the lock: the first one, or all readers before the first writer. */
export function holderCount(names) {
  if (kindOf(names) === 'semaphore') {
    return names.length;
  }
  const writer = names.findIndex((name) => !READER.test(name));
  return Math.max(1, writer < 0 ? names.length : writer);
}
