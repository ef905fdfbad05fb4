/**
 * Keeps the key from the address that `baton console` has printed. The browser stores it for this port, so bookmarks
 * and other tabs work without it.
 */

const NAME = 'key';

/** @type {string | null} */
const given = new URLSearchParams(location.search).get(NAME);

/**
 * Returns the parameter that each command needs, if there is a key.
 * @returns {{key?: string}}
 */
export function keyParameter() {
  const key = storage()?.getItem(NAME) ?? given;
  return key ? { [NAME]: key } : {};
}

/**
 * Returns null if the browser blocks site data. The key then stays in the address.
 * @returns {Storage | null}
 */
function storage() {
  try {
    return localStorage;
  } catch {
    return null;
  }
}

if (given && storage()) {
  localStorage.setItem(NAME, given);
  // The address of a page is meant to be shared.
  history.replaceState(null, '', location.pathname + location.hash);
}
