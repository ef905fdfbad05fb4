/** Shows the ensemble's recent events on a timeline and in a table. */

import { Table, bar, html, when } from './components.js';
import { DAY, clock, counted, number, span, time } from './format.js';
import { usePage } from './pages.js';
import { FailOver } from './pictures/failover.js';
import { failOver } from './states.js';

const EVENTS_SHOWN = 12;
const EVENTS_OF_MEMBERS = ['member-lost', 'member-returned', 'no-leader', 'serving'];

const keyOf = (event) => `${event.since}-${event.event}-${event.subject}`;

/** Draws a mark for each event in the last 24 hours, or since the server started. */
export function Timeline({ events, uptime }) {
  const end = Date.now();
  const covered = Math.min(DAY, uptime ?? DAY);
  const begin = end - covered;
  const shown = events.filter((event) => event.until > begin);
  const mark = ({ severity, since, until, text }) => html`
    <i class=${severity} title="${time(since)}: ${text}" style=${bar(since, until, { begin, end })}></i>`;
  const note = covered < DAY && html`<small>since this member started</small>`;
  return html`
    <h2>Events in the last ${covered === DAY ? 'day' : span(covered)} ${note}</h2>
    <div class="times" role="img" aria-label=${counted(shown.length, 'event')}>${shown.map(mark)}</div>
    <div class="scale">${[begin, end - covered / 2, end].map((moment) => html`<span>${clock(moment)}</span>`)}</div>`;
}

/**
 * Lists the most recent events. The URL selects the one whose failover is expanded.
 * @param trends the response to the `trends` command, or null if failovers cannot be shown
 * @param membership the `ids` of all members, those of the `voters`, and that of this member as `self`
 */
export function EventTable({ events, trends, membership }) {
  const { parameters } = usePage();
  const isOpen = (event) => trends && keyOf(event) === parameters.event;
  const shown = events.filter((event, i) => i >= events.length - EVENTS_SHOWN || isOpen(event)).reverse();
  const text = (event) =>
    trends && EVENTS_OF_MEMBERS.includes(event.event)
      ? html`<${FailOverLink} event=${event} isOpen=${isOpen(event)} />`
      : html`<span class=${event.severity}>${event.text}</span>`;
  const columns = [
    { title: 'Time', cell: (event) => when(event.until) },
    { title: 'Event', wide: true, cell: text },
    { title: 'Count', number: true, cell: (event) => number(event.count) },
  ];
  return html`
    <${Table} small rows=${shown} columns=${columns} empty="No events since the server started."
      row=${(event) => ({ key: keyOf(event), class: isOpen(event) ? 'chosen' : null })}
      below=${(event) => isOpen(event) && html`<${FailOver} story=${failOver(trends, membership, event.until)} />`} />`;
}

const FailOverLink = ({ event, isOpen }) => html`
  <a class="opens ${event.severity}" data-match aria-expanded=${String(isOpen)}
      href=${isOpen ? '#/overview' : `#/overview?event=${encodeURIComponent(keyOf(event))}`}>
    ${event.text}
  </a>`;
