/** Draws a lock's holders and waiters as bars that span their time in the queue. */

import { Table, bar, html } from '../components.js';
import { counted, duration } from '../format.js';

const BARS_MAX = 200;
const NAMES_MAX = 12;

/** @param who returns the name of a participant */
export function Queue({ lock: { holders, waiters }, who }) {
  const end = Date.now();
  const all = [
    ...holders.map((one) => ({ ...one, place: 'holder' })),
    ...waiters.map((one, i) => ({ ...one, place: i + 1 })),
  ];
  const shown = all.slice(0, BARS_MAX);
  const begin = Math.min(end - 1000, ...shown.map((one) => one.created));
  const age = (one) => duration(Math.max(0, end - one.created));
  const sentence = summaryOf(waiters, age);
  const dense = shown.length > NAMES_MAX;
  const track = (one) => html`
    <${Track} place=${one.place} name=${who(one)} age=${age(one)} dense=${dense}
      style=${bar(one.created, end, { begin, end })} />`;
  const columns = [
    { title: 'Position', cell: (one) => one.place },
    { title: 'Client', wide: true, cell: who },
    { title: 'Time in queue', number: true, cell: age },
  ];
  return html`
    <figure class="queue">
      <figcaption><strong>${sentence}</strong></figcaption>
      <div class=${dense ? 'tracks dense' : 'tracks'} role="img" aria-label=${sentence}>
        ${shown.map(track)}
        <span></span>
        <${Scale} length=${end - begin} />
      </div>
      <div class="limited" tabindex="0" role="group" aria-label="Queue">
        <${Table} small rows=${shown} columns=${columns} />
      </div>
      ${all.length > BARS_MAX && html`<p class="quiet">${counted(all.length - BARS_MAX, 'more client')} not shown.</p>`}
    </figure>`;
}

function summaryOf(waiters, age) {
  if (waiters.length === 0) {
    return 'No clients are waiting.';
  }
  const verb = waiters.length === 1 ? 'is' : 'are';
  return `${counted(waiters.length, 'client')} ${verb} waiting, the longest for ${age(waiters[0])}.`;
}

/** @param dense whether there is too little room to label each waiter */
function Track({ place, name, age, dense, style }) {
  const holds = place === 'holder';
  const label = holds ? 'holder' : !dense || place % 10 === 0 ? `${place}.` : '';
  return html`
    <span>${label}</span>
    <div class=${holds ? 'track holder' : 'track'}>
      <i class=${holds ? 'leading' : 'waiting'} style=${style} title="${name}, ${age}">
        ${(!dense || holds) && html`<span>${name}</span>`}
      </i>
    </div>`;
}

const Scale = ({ length }) => html`
  <div class="scale">
    <span>${duration(length)} ago</span>
    <span>${duration(length / 2)} ago</span>
    <span>now</span>
  </div>`;
