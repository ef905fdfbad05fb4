/** Draws a failover: one track per member, below a track that shows when writes were unavailable. */

import { Table, bar, html } from '../components.js';
import { millis, time } from '../format.js';

const WORDS = {
  lost: 'lost',
  stalled: 'waiting for the leader',
  election: 'election',
  synchronization: 'catching up',
  following: 'serving',
  leading: 'leading',
  unknown: 'unknown',
};
const STATES_IN_KEY = ['lost', 'stalled', 'election', 'synchronization', 'following', 'unknown'];

/** @param story the result of `failOver` in states.js */
export function FailOver({ story }) {
  if (!story) {
    return html`<p class="quiet">This member no longer has the state changes from that time.</p>`;
  }
  const sentence = summaryOf(story);
  const memberTrack = ({ id, parts }) => html`
    <span>Member ${id}</span>
    <div class="track" data-member=${id}>${parts.map((one) => part(story, one, WORDS[one.state]))}</div>`;
  return html`
    <figure class="failover">
      <figcaption><strong>${sentence}</strong> <span class="quiet">${time(story.from)}</span></figcaption>
      <div class="tracks" role="img" aria-label=${sentence}>
        <span>Writes</span>
        <${WritesTrack} story=${story} />
        ${story.tracks.map(memberTrack)}
        <span></span>
        <${Axis} story=${story} />
      </div>
      <p class="key">${STATES_IN_KEY.map((state) => html`<span><i class=${state}></i>${WORDS[state]}</span>`)}</p>
      <${StateTable} story=${story} />
    </figure>`;
}

const lengthOf = (gap) => millis(gap.to - gap.from);

function summaryOf({ self, seen, gap }) {
  if (!seen) {
    const reason = self === null ? '' : `: member ${self} did not see all of this time. Try another member's console`;
    return `The effect on writes is unknown${reason}.`;
  }
  if (!gap) {
    return 'Writes were not interrupted.';
  }
  return gap.open
    ? `Clients of member ${self} have been unable to write for ${lengthOf(gap)}.`
    : `Clients could not write for ${lengthOf(gap)}.`;
}

const offset = ({ from }, moment) => (moment < from ? 'before' : moment === from ? '0' : `+${millis(moment - from)}`);

const part = (story, { state, from, to }, label) => html`
  <i class=${state} style=${bar(from, to, story)} title=${label}><span>${label}</span></i>`;

function WritesTrack({ story }) {
  const { seen, gap, begin, end } = story;
  if (!seen) {
    return html`<div class="track writes">${part(story, { state: 'unknown', from: begin, to: end }, 'unknown')}</div>`;
  }
  const available = (from, to) => part(story, { state: 'following', from, to }, 'available');
  return html`
    <div class="track writes">
      ${available(begin, gap ? gap.from : end)}
      ${gap && part(story, { ...gap, state: 'gap' }, `unavailable for ${lengthOf(gap)}`)}
      ${gap && !gap.open && available(gap.to, end)}
    </div>`;
}

function Axis({ story }) {
  const { gap, from } = story;
  const tick = (moment) => html`
    <span style=${{ left: bar(moment, moment, story).left }}>${offset(story, moment)}</span>`;
  return html`<div class="axis">${(gap && !gap.open ? [from, gap.to] : [from]).map(tick)}</div>`;
}

/** Lists when each member entered each state. */
function StateTable({ story }) {
  const { from, end, tracks } = story;
  const start = (states) => (track) =>
    track.parts
      .filter((one) => states.includes(one.state) && !one.continued && (one.from >= from || one.to > end))
      .map((one) => offset(story, one.from))
      .join(', ') || '–';
  const columns = [
    { title: 'Member', cell: (track) => track.id },
    { title: 'Lost', number: true, cell: start(['lost']) },
    { title: 'Election', number: true, cell: start(['election']) },
    { title: 'Catching up', number: true, cell: start(['synchronization']) },
    { title: 'Serving', number: true, cell: start(['following', 'leading']) },
  ];
  return html`<${Table} small rows=${tracks} columns=${columns} />`;
}
