/** Draws four charts with a line per member. The legend below each chart shows the latest values, or those at the selected time. */

import { Component } from '../lib/preact.js';
import { html } from '../components.js';
import { counted, millis, number } from '../format.js';

const MINUTE = 60_000;
const HEIGHT = 200;
const COLORS = 7;
const TICKS = [0.25, 0.5, 1, 2, 5, 10, 15].map((minutes) => minutes * MINUTE);

const rounded = (value) => number(value >= 100 ? Math.round(value) : value);

/** The metrics of the `trends` command. A chart's second metric is drawn as a dotted line. */
const CHARTS = [
  { title: 'Requests per second', format: rounded, metrics: { requests_per_second: 'Requests' } },
  { title: 'Write and read latency, p99 (reads are dotted)', format: millis, metrics: { write_p99_millis: 'Writes', read_p99_millis: 'Reads' } },
  { title: 'Disk sync latency, p99', format: millis, metrics: { sync_p99_millis: 'Syncs' } },
  { title: 'Client connections', format: rounded, metrics: { connections: 'Connections' } },
];

const clock = (moment, timeStyle) => new Date(moment).toLocaleTimeString('en-GB', { timeStyle });
const color = (name) => getComputedStyle(document.documentElement).getPropertyValue(name);
const colorOf = (index) => `--member-${index % COLORS}`;

/** Returns a member's latest value, or null if the member is missing or has not reported recently. */
export function lastValue(trends, member, metric) {
  const found = trends?.members.find((one) => one.id === member.id);
  const fresh = member.reachable && trends?.now - found?.times.at(-1) < 2.5 * trends?.interval_millis;
  return fresh ? found[metric].at(-1) : null;
}

/** @param rows the members of the ensemble, with or without metrics */
export class Charts extends Component {
  render({ trends, rows }, { moment = null }) {
    const step = trends.interval_millis;
    const known = trends.members.flatMap((member) => member.times);
    const last = Math.max(Math.floor(trends.now / step) * step, ...known);
    const minutes = Math.min(30, Math.max(1, Math.ceil((last - Math.min(last, ...known)) / MINUTE)));
    const times = Array.from({ length: (minutes * MINUTE) / step + 1 }, (_, i) => last - minutes * MINUTE + i * step);
    const values = (member, metric) => {
      const found = trends.members.find((one) => one.id === member.id);
      const byTime = new Map(found?.times.map((time, i) => [time, found[metric][i]]));
      return times.map((time) => byTime.get(time) ?? null);
    };
    const chosen = times.includes(moment) ? moment : null;
    const value = (member, metric) => (chosen === null ? lastValue(trends, member, metric) : values(member, metric)[times.indexOf(chosen)]);
    const choose = (next) => next !== this.state.moment && this.setState({ moment: next });
    const note = chosen !== null ? `values at ${clock(chosen, 'medium')}` : known.length > 0 ? 'latest values' : 'The first values arrive within 10 seconds.';
    return html`
      <h2>${minutes === 1 ? 'Last minute' : `Last ${counted(minutes, 'minute')}`} <small aria-live="polite">${note}</small></h2>
      <div class="charts">${CHARTS.map(({ title, format, metrics }) => html`
        <figure>
          <figcaption>${title}</figcaption>
          <${Plot} key=${rows.map((member) => member.id).join()} title=${title} format=${format} times=${times} chosen=${chosen} choose=${choose}
            lines=${rows.flatMap((member, i) => Object.keys(metrics).map((metric, second) =>
              ({ color: colorOf(i), dotted: second > 0, values: values(member, metric) })))} />
          <ul class="legend">${rows.map((member, i) => html`
            <li>
              <i class="swatch" style=${{ background: `var(${colorOf(i)})` }}></i>
              <span class="quiet">${rows.length > 1 ? `Member ${member.label}` : 'Server'}</span>
              ${Object.keys(metrics).map((metric, second) => html`
                ${second > 0 && '/'}
                <data id="${metric}-${member.id}" title=${metrics[metric]} value=${String(value(member, metric) ?? '')}>${format(value(member, metric))}</data>`)}
            </li>`)}
          </ul>
        </figure>`)}
      </div>`;
  }
}

/** One chart. uPlot owns its content. The pointer or the arrow keys select a point in time. */
class Plot extends Component {
  componentDidMount() {
    const { lines, format } = this.props;
    const axis = { stroke: () => color('--quiet'), font: '12px system-ui, sans-serif', ticks: { show: false }, grid: { stroke: () => color('--line'), width: 1 } };
    const series = lines.map((line) => {
      const stroke = () => color(line.color);
      // Draw a dot for an isolated value, which would have no line.
      const alone = (plot, index) => plot.data[index].flatMap((one, i, all) => (one !== null && (all[i - 1] ?? null) === null && (all[i + 1] ?? null) === null ? [i] : []));
      return { stroke, width: 1.5, dash: line.dotted ? [2, 3] : [], points: { show: false, filter: alone, size: 4, fill: stroke } };
    });
    this.plot = new uPlot({
      width: this.base.clientWidth,
      height: HEIGHT,
      ms: 1,
      padding: [8, 28, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false }, points: { show: false } },
      scales: { y: { range: (plot, least, most) => [0, Math.max(1, most * 1.1)] } },
      axes: [
        { ...axis, size: 24, space: 80, incrs: TICKS, values: (plot, all, axisIndex, space, step) => all.map((one) => clock(one, step < MINUTE ? 'medium' : 'short')) },
        { ...axis, size: 60, space: 32, incrs: [1, 10, 100, 1e3, 1e4, 1e5, 1e6, 1e7].flatMap((power) => [power, 2 * power, 5 * power]), values: (plot, all) => all.map(short(format)) },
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
    return html`<div class="plot" tabindex="0" role="group" aria-label="${title}. Use the arrow keys to select a time." onKeyDown=${move} onBlur=${() => choose(null)}></div>`;
  }
}

/** Returns a compact format for a chart's axis labels. */
const short = (format) => (value) => (format === rounded && value >= 10_000 ? `${number(value / 1000)}k` : format(value));
