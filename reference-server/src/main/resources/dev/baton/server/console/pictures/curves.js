/** Draws four curves with a line for each member. The table below each curve has the last values, or those of the chosen moment. */

import { Component } from '../lib/preact.js';
import { Table, html } from '../components.js';
import { counted, millis, number } from '../format.js';

const MINUTE = 60_000;
const HEIGHT = 120;
const COLOURS = 7;

const rounded = (value) => number(value >= 100 ? Math.round(value) : value);

/** The figures of the command `trends`. The second figure of a curve has a dotted line. */
const CURVES = [
  { title: 'Requests per second', format: rounded, figures: { requests_per_second: 'Requests' } },
  { title: 'p99 of writes and reads (dotted)', format: millis, figures: { write_p99_millis: 'Writes', read_p99_millis: 'Reads' } },
  { title: 'p99 of disk syncs', format: millis, figures: { sync_p99_millis: 'Syncs' } },
  { title: 'Connections', format: rounded, figures: { connections: 'Connections' } },
];

const clock = (moment, timeStyle) => new Date(moment).toLocaleTimeString('en-GB', { timeStyle });
const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(name);
const colourOf = (index) => `--member-${index % COLOURS}`;

/** Returns the last value of a member, or null if the member is missing or has sent none lately. */
export function lastValue(trends, member, figure) {
  const found = trends?.members.find((one) => one.id === member.id);
  const fresh = member.reachable && trends?.now - found?.times.at(-1) < 2.5 * trends?.interval_millis;
  return fresh ? found[figure].at(-1) : null;
}

/** @param rows the members of the ensemble, with or without figures */
export class Curves extends Component {
  render({ trends, rows }, { moment = null }) {
    const step = trends.interval_millis;
    const known = trends.members.flatMap((member) => member.times);
    const last = Math.max(Math.floor(trends.now / step) * step, ...known);
    const minutes = Math.min(30, Math.max(1, Math.ceil((last - Math.min(last, ...known)) / MINUTE)));
    const times = Array.from({ length: (minutes * MINUTE) / step + 1 }, (_, i) => last - minutes * MINUTE + i * step);
    const values = (member, figure) => {
      const found = trends.members.find((one) => one.id === member.id);
      const byTime = new Map(found?.times.map((time, i) => [time, found[figure][i]]));
      return times.map((time) => byTime.get(time) ?? null);
    };
    const chosen = times.includes(moment) ? moment : null;
    const value = (member, figure) => (chosen === null ? lastValue(trends, member, figure) : values(member, figure)[times.indexOf(chosen)]);
    const choose = (next) => next !== this.state.moment && this.setState({ moment: next });
    const note = chosen !== null ? `values at ${clock(chosen, 'medium')}` : known.length > 0 ? 'last values' : 'The first values come within 10 seconds.';
    return html`
      <h2>${minutes === 1 ? 'Last minute' : `Last ${counted(minutes, 'minute')}`} <small aria-live="polite">${note}</small></h2>
      <div class="curves">${CURVES.map(({ title, format, figures }) => html`
        <figure>
          <figcaption>${title}</figcaption>
          <${Plot} key=${rows.map((member) => member.id).join()} title=${title} format=${format} times=${times} chosen=${chosen} choose=${choose}
            lines=${rows.flatMap((member, i) => Object.keys(figures).map((figure, second) =>
              ({ colour: colourOf(i), dotted: second > 0, values: values(member, figure) })))} />
          <${Table} small rows=${rows} columns=${[
            { title: 'Member', cell: (member) => html`<i class="swatch" style=${{ background: `var(${colourOf(rows.indexOf(member))})` }}></i>${member.label}` },
            ...Object.entries(figures).map(([figure, name]) => ({
              title: name,
              number: true,
              cell: (member) => html`<data id="${figure}-${member.id}" value=${String(value(member, figure) ?? '')}>${format(value(member, figure))}</data>`,
            })),
          ]} />
        </figure>`)}
      </div>`;
  }
}

/** One curve. uPlot owns its content. The pointer or the arrow keys choose a moment. */
class Plot extends Component {
  componentDidMount() {
    const { lines, format } = this.props;
    const axis = { stroke: () => colour('--quiet'), font: '12px system-ui, sans-serif', ticks: { show: false }, grid: { stroke: () => colour('--line'), width: 1 } };
    const series = lines.map((line) => {
      const stroke = () => colour(line.colour);
      // A value without neighbours would be invisible.
      const alone = (plot, index) => plot.data[index].flatMap((one, i, all) => (one !== null && (all[i - 1] ?? null) === null && (all[i + 1] ?? null) === null ? [i] : []));
      return { stroke, width: 1.5, dash: line.dotted ? [2, 3] : [], points: { show: false, filter: alone, size: 4, fill: stroke } };
    });
    this.plot = new uPlot({
      width: this.base.clientWidth,
      height: HEIGHT,
      ms: 1,
      padding: [8, 16, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false }, points: { show: false } },
      scales: { y: { range: (plot, least, most) => [0, Math.max(1, most * 1.1)] } },
      axes: [
        { ...axis, size: 24, space: 56, incrs: [1, 2, 5, 10, 15].map((count) => count * MINUTE), values: (plot, all) => all.map((one) => clock(one, 'short')) },
        { ...axis, size: 52, space: 24, incrs: [1, 10, 100, 1e3, 1e4, 1e5, 1e6, 1e7].flatMap((power) => [power, 2 * power, 5 * power]), values: (plot, all) => all.map(short(format)) },
      ],
      series: [{}, ...series],
    }, this.data(), this.base);
    this.base.plot = this.plot; // Tests read the lines here.
    this.plot.over.onpointermove = (event) => this.props.choose(this.props.times[this.plot.posToIdx(event.offsetX)]);
    this.plot.over.onpointerleave = () => this.props.choose(null);
    this.resizes = new ResizeObserver(() => requestAnimationFrame(() => this.plot.setSize({ width: this.base?.clientWidth ?? 0, height: HEIGHT })));
    this.resizes.observe(this.base);
    this.scheme = matchMedia('(prefers-color-scheme: dark)');
    this.scheme.onchange = () => this.plot.redraw();
  }

  componentDidUpdate(before) {
    const data = this.data();
    if (JSON.stringify(data) !== JSON.stringify(this.plot.data)) {
      this.plot.setData(data);
    }
    const { chosen } = this.props;
    if (chosen !== null || before.chosen !== null) {
      this.plot.setCursor({ left: chosen === null ? -10 : this.plot.valToPos(chosen, 'x'), top: 0 });
    }
  }

  componentWillUnmount() {
    this.resizes.disconnect();
    this.scheme.onchange = null;
    this.plot.destroy();
  }

  data() {
    return [this.props.times, ...this.props.lines.map((line) => line.values)];
  }

  render({ title, times, chosen, choose }) {
    const move = (event) => {
      const at = chosen === null ? times.length - 1 : times.indexOf(chosen);
      const next = { ArrowLeft: Math.max(0, at - 1), ArrowRight: at + 1, Home: 0, End: times.length, Escape: times.length }[event.key];
      if (next !== undefined) {
        event.preventDefault();
        choose(times[next] ?? null);
      }
    };
    return html`<div class="plot" tabindex="0" role="group" aria-label="${title}. Arrow keys choose a moment." onKeyDown=${move} onBlur=${() => choose(null)}></div>`;
  }
}

/** Returns a format for the narrow scale of a curve. */
const short = (format) => (value) => (format === rounded && value >= 10_000 ? `${number(value / 1000)}k` : format(value));
