/** Draws the leader in the middle, the other members around it, and how many of them may fail. */

import { html } from '../components.js';
import { number } from '../format.js';

const RADIUS = 22;

/** @param rows the members as the table below the picture has them */
export function Topology({ rows }) {
  const leader = rows.find((member) => member.reachable && ['leader', 'standalone'].includes(member.role));
  const others = rows.filter((member) => member !== leader);
  const scale = Math.max(1, others.length / 8);
  const [x, y] = [165 * scale, others.length > 2 ? 92 * scale : 0];
  // Two members stand to the left and the right. More of them leave room for the words below each circle.
  const turn = others.length > 2 && others.length % 4 === 0 ? 0.5 : others.length === 3 ? 0.25 : 0;
  const placed = others.map((member, i) => {
    const angle = Math.PI + (2 * Math.PI * (i + turn)) / others.length;
    return { member, x: x * Math.cos(angle), y: y * Math.sin(angle) };
  });
  const top = Math.min(0, ...placed.map((one) => one.y)) - RADIUS - 6;
  const height = Math.max(0, ...placed.map((one) => one.y)) + RADIUS + 26 - top;
  const missing = rows.filter((member) => !member.reachable).map((member) => member.id ?? member.address);
  const summary = `${leader ? `Member ${leader.id} leads` : 'No member leads'}. Missing: ${missing.join(', ') || 'none'}.`;
  return html`
    <figure class="topology">
      <svg role="img" aria-label=${summary} viewBox="${-x - 45} ${top} ${2 * x + 90} ${height}" width=${2 * x + 90}>
        ${leader && placed.map(line)}
        ${placed.map(circle)}
        ${leader ? circle({ member: leader, x: 0, y: 0 }) : html`
          <g class="member missing"><circle r=${RADIUS} /><text class="id">?</text><text y=${RADIUS + 14}>no leader</text></g>`}
      </svg>
      ${rows.length > 1 && places(rows.filter((member) => member.voter))}
    </figure>`;
}

function line({ member, x, y }) {
  const lag = member.lag_transactions;
  const words = `lag ${number(lag)}`;
  const known = member.reachable && lag !== null && lag !== undefined;
  return html`
    <g class=${member.reachable ? 'link' : 'link missing'}>
      <line x2=${x} y2=${y} />
      ${known && html`
        <rect x=${x / 2 - 4 * words.length} y=${y / 2 - 9} width=${8 * words.length} height="18" />
        <text x=${x / 2} y=${y / 2}>${words}</text>`}
    </g>`;
}

const circle = ({ member, x, y }) => html`
  <g class="member ${member.reachable ? member.role ?? 'waits' : 'missing'}" data-member=${member.id} transform="translate(${x} ${y})">
    <circle r=${RADIUS} />
    <text class="id">${member.label}</text>
    <text y=${RADIUS + 14}>${member.reachable ? member.role ?? 'waits' : 'missing'}</text>
  </g>`;

/** Draws a place for each voter: those that the quorum needs, the free ones, and the missing ones. */
function places(voters) {
  const present = voters.filter((member) => member.reachable).length;
  const needed = Math.floor(voters.length / 2) + 1;
  const spare = Math.max(0, present - needed);
  const lost = voters.length - present;
  const group = (kind, count, words) => html`
    <div class=${kind}><span>${Array.from({ length: count }, () => html`<i></i>`)}</span>${words}</div>`;
  return html`
    <figcaption class="places">
      ${group('needed', Math.min(present, needed), present < needed ? `${present} of the ${needed} that a quorum needs` : `${needed} needed for a quorum`)}
      ${present >= needed && group(spare > 0 ? 'free' : 'warning', spare, `${spare || 'none'} ${lost > 0 && spare > 0 ? 'more ' : ''}may fail`)}
      ${lost > 0 && group('missing', lost, `${lost} missing`)}
    </figcaption>`;
}
