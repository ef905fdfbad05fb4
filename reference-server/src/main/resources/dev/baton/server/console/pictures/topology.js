/** Draws the leader in the middle, the other members around it, and how many of them may fail. */

import { html } from '../components.js';
import { number } from '../format.js';

const RADIUS = 22;

/** `reachable` is null if nothing is known about a member. */
const isMissing = (member) => member.reachable === false;
const roleOf = (member) => (member.reachable ? (member.role ?? 'waiting') : isMissing(member) ? 'missing' : 'unknown');

/**
 * @param rows the members, as listed in the table below the diagram
 * @param spare how many voters may fail according to the server, or null if it does not know
 */
export function Topology({ rows, spare }) {
  const leader = rows.find((member) => member.reachable && ['leader', 'standalone'].includes(member.role));
  const others = rows.filter((member) => member !== leader);
  const scale = Math.max(1, others.length / 8);
  const [x, y] = [165 * scale, others.length > 2 ? 92 * scale : 0];
  // Two members go left and right. With more, rotate the ring to leave room for the label below each circle.
  const turn = others.length > 2 && others.length % 4 === 0 ? 0.5 : others.length === 3 ? 0.25 : 0;
  const placed = others.map((member, i) => {
    const angle = Math.PI + (2 * Math.PI * (i + turn)) / others.length;
    return { member, x: x * Math.cos(angle), y: y * Math.sin(angle) };
  });
  const top = Math.min(0, ...placed.map((one) => one.y)) - RADIUS - 6;
  const height = Math.max(0, ...placed.map((one) => one.y)) + RADIUS + 26 - top;
  const missing = rows.filter(isMissing).map((member) => member.id ?? member.address);
  const leadership = leader ? `Member ${leader.id} is the leader` : 'No leader is known';
  const summary = `${leadership}. Known to be missing: ${missing.join(', ') || 'none'}.`;
  const width = 2 * x + 90;
  return html`
    <figure class="topology">
      <svg role="img" aria-label=${summary} viewBox="${-x - 45} ${top} ${width} ${height}" width=${width}>
        ${leader && placed.map((one) => html`<${Link} ...${one} />`)}
        ${placed.map((one) => html`<${Member} ...${one} />`)}
        ${leader ? html`<${Member} member=${leader} x=${0} y=${0} />` : html`<${NoLeader} />`}
      </svg>
      ${rows.length > 1 && html`<${Places} voters=${rows.filter((member) => member.voter)} spare=${spare} />`}
    </figure>`;
}

/** The line from the leader to a member. */
function Link({ member, x, y }) {
  const lag = member.lag_transactions;
  const known = member.reachable && lag !== null && lag !== undefined;
  return html`
    <g class=${member.reachable ? 'link' : `link ${roleOf(member)}`}>
      <line x2=${x} y2=${y} />
      ${known && html`<${LinkLabel} words="lag ${number(lag)}" x=${x / 2} y=${y / 2} />`}
    </g>`;
}

const LinkLabel = ({ words, x, y }) => html`
  <rect x=${x - 4 * words.length} y=${y - 9} width=${8 * words.length} height="18" />
  <text x=${x} y=${y}>${words}</text>`;

const Member = ({ member, x, y }) => html`
  <g class="member ${roleOf(member)}" data-member=${member.id} transform="translate(${x} ${y})">
    <circle r=${RADIUS} />
    <text class="id">${member.label}</text>
    <text y=${RADIUS + 14}>${roleOf(member)}</text>
  </g>`;

const NoLeader = () => html`
  <g class="member missing">
    <circle r=${RADIUS} />
    <text class="id">?</text>
    <text y=${RADIUS + 14}>no leader</text>
  </g>`;

/** Draws a slot for each voter: those that the quorum needs, and the spare, missing and unknown ones. */
function Places({ voters, spare }) {
  const present = voters.filter((member) => member.reachable && member.state !== 'joining').length;
  const lost = voters.filter(isMissing).length;
  const unknown = voters.filter((member) => member.reachable === null).length;
  const group = (kind, count, words) => html`
    <div class=${kind}><span>${Array.from({ length: count }, () => html`<i></i>`)}</span>${words}</div>`;
  const known = Number.isInteger(spare) && spare <= present;
  return html`
    <figcaption class="places">
      ${known && group('needed', present - spare, `${present - spare} needed for a quorum`)}
      ${!known && group('needed', present, `${present} of ${voters.length} reachable`)}
      ${known && group(spare > 0 ? 'free' : 'warning', spare, `${spare || 'no'} spare`)}
      ${lost > 0 && group('missing', lost, `${lost} missing`)}
      ${unknown > 0 && group('unknown', unknown, `${unknown} unknown`)}
    </figcaption>`;
}
