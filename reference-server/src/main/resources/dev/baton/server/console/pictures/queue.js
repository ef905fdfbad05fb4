/** Draws a lock's holders and waiters as bars that span their time in the queue. */

import { Table, bar, html } from '../components.js';
import { counted, duration } from '../format.js';

const BARS_MAX = 200;
const NAMES_MAX = 12;

/** @param who returns the name of a participant */
export function Queue({ lock: { holders, waiters }, who }) {
  const end = Date.now();
  const all = [...holders.map((one) => ({ ...one, place: 'holder' })), ...waiters.map((one, i) => ({ ...one, place: i + 1 }))];
  const shown = all.slice(0, BARS_MAX);
  const begin = Math.min(end - 1000, ...shown.map((one) => one.created));
  const age = (one) => duration(Math.max(0, end - one.created));
  const sentence = waiters.length === 0 ? 'No clients are waiting.' : `${counted(waiters.length, 'client')} ${waiters.length === 1 ? 'is' : 'are'} waiting, the longest for ${age(waiters[0])}.`;
  const dense = shown.length > NAMES_MAX;
  const label = ({ place }) => (place === 'holder' ? 'holder' : !dense || place % 10 === 0 ? `${place}.` : '');
  return html`
    <figure class="queue">
      <figcaption><strong>${sentence}</strong></figcaption>
      <div class=${dense ? 'tracks dense' : 'tracks'} role="img" aria-label=${sentence}>
        ${shown.map((one) => html`
          <span>${label(one)}</span>
          <div class=${one.place === 'holder' ? 'track holder' : 'track'}>
            <i class=${one.place === 'holder' ? 'leading' : 'waiting'} style=${bar(one.created, end, { begin, end })} title="${who(one)}, ${age(one)}">
              ${(!dense || one.place === 'holder') && html`<span>${who(one)}</span>`}
            </i>
          </div>`)}
        <span></span>
        <div class="scale"><span>${duration(end - begin)} ago</span><span>${duration((end - begin) / 2)} ago</span><span>now</span></div>
      </div>
      <div class="limited" tabindex="0" role="group" aria-label="Queue">
        <${Table} small rows=${shown} columns=${[
          { title: 'Position', cell: (one) => one.place },
          { title: 'Client', wide: true, cell: who },
          { title: 'Time in queue', number: true, cell: age },
        ]} />
      </div>
      ${all.length > BARS_MAX && html`<p class="quiet">${counted(all.length - BARS_MAX, 'more client')} not shown.</p>`}
    </figure>`;
}
