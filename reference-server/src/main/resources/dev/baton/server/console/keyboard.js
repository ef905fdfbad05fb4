/** Handles the keyboard shortcuts that work on every page. */

import { useLayoutEffect } from './lib/hooks.js';

/** @param pages the names of the pages that the digits select */
export function useShortcuts(pages) {
  useLayoutEffect(() => {
    const listener = (event) => onKey(event, pages);
    addEventListener('keydown', listener);
    return () => removeEventListener('keydown', listener);
  }, [pages]);
}

function onKey(event, pages) {
  if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) {
    return;
  }
  const filter = document.querySelector('input[type=search]');
  const page = pages[Number(event.key) - 1];
  if (moveInMatches(event, filter)) {
    event.preventDefault();
  } else if (event.target.closest('input, select, textarea, dialog')) {
    // The operator is typing.
  } else if (page) {
    location.hash = `#/${page}`;
  } else if (event.key === '/' && filter) {
    event.preventDefault();
    filter.focus();
    filter.select();
  }
}

/**
 * Opens the filter's only match, or moves the focus between the filter and its matches.
 * @returns whether it handled the key
 */
function moveInMatches({ key, target }, filter) {
  const matches = [...document.querySelectorAll('main [data-match]')];
  if (key === 'Enter' && target === filter && matches.length === 1) {
    matches[0].click();
    return true;
  }
  const stops = [filter, ...matches].filter(Boolean);
  const step = { ArrowDown: 1, ArrowUp: -1 }[key];
  const next = step && stops.includes(target) && stops[stops.indexOf(target) + step];
  if (next) {
    next.focus();
  }
  return Boolean(next);
}
