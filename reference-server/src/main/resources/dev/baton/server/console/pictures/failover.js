/** Draws a failover: one track per member, below a track that shows when writes were unavailable. */

import { Table, bar, html } from '../components.js';
import { millis, time } from '../format.js';

const WORDS = { lost: 'lost', stalled: 'waiting for the leader', election: 'election', synchronization: 'catching up', following: 'serving', leading: 'leading' };

/** @param story the result of `failOver` in states.js */
export function FailOver({ story }) {
  if (!story) {
    return html`<p class="quiet">This member no longer has the state changes from that time.</p>`;
  }
  const { gap, from, begin, end, tracks } = story;
  const length = gap && millis(gap.to - gap.from);
  const sentence = !gap ? 'Writes were not interrupted.' : gap.open ? `Clients have been unable to write for ${length}.` : `Clients could not write for ${length}.`;
  const offset = (moment) => (moment < from ? 'before' : moment === from ? '0' : `+${millis(moment - from)}`);
  const part = (state, word, first, last) => html`<i class=${state} style=${bar(first, last, story)} title=${word}><span>${word}</span></i>`;
  const writes = gap
    ? [part('following', 'available', begin, gap.from), part('gap', `unavailable for ${length}`, gap.from, gap.to), !gap.open && part('following', 'available', gap.to, end)]
    : part('following', 'available', begin, end);
  const start = (states) => (track) => track.parts.filter((one) => states.includes(one.state) && (one.from >= from || one.to > end))
    .map((one) => offset(one.from)).join(', ') || '–';
  return html`
    <figure class="failover">
      <figcaption><strong>${sentence}</strong> <span class="quiet">${time(from)}</span></figcaption>
      <div class="tracks" role="img" aria-label=${sentence}>
        <span>Writes</span><div class="track writes">${writes}</div>
        ${tracks.map((track) => html`
          <span>Member ${track.id}</span>
          <div class="track" data-member=${track.id}>${track.parts.map((one) => part(one.state, WORDS[one.state], one.from, one.to))}</div>`)}
        <span></span>
        <div class="axis">${(gap && !gap.open ? [from, gap.to] : [from]).map((moment) => html`
          <span style=${{ left: bar(moment, moment, story).left }}>${offset(moment)}</span>`)}</div>
      </div>
      <p class="key">${['lost', 'stalled', 'election', 'synchronization', 'following'].map((state) => html`<span><i class=${state}></i>${WORDS[state]}</span>`)}</p>
      <${Table} small rows=${tracks} columns=${[
        { title: 'Member', cell: (track) => track.id },
        { title: 'Lost', number: true, cell: start(['lost']) },
        { title: 'Election', number: true, cell: start(['election']) },
        { title: 'Catching up', number: true, cell: start(['synchronization']) },
        { title: 'Serving', number: true, cell: start(['following', 'leading']) },
      ]} />
    </figure>`;
}
