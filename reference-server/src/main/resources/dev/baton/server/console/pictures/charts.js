/**
 * Draws four charts with a line per member. The legend below each chart shows the latest values, or those at the
 * selected time.
 */

import { useLayoutEffect, useRef, useState } from '../lib/hooks.js';
import { html } from '../components.js';
import { MINUTE, counted, millis, number } from '../format.js';

const HEIGHT = 200;
const COLORS = 7;
const TIME_TICKS = [0.25, 0.5, 1, 2, 5, 10, 15].map((minutes) => minutes * MINUTE);
const VALUE_TICKS = [1, 10, 100, 1e3, 1e4, 1e5, 1e6, 1e7].flatMap((power) => [power, 2 * power, 5 * power]);

const rounded = (value) => number(value >= 100 ? Math.round(value) : value);

/** The metrics of the `trends` command. A chart's second metric is drawn as a dotted line. */
const CHARTS = [
  { title: 'Requests per second', format: rounded, metrics: { requests_per_second: 'Requests' } },
  {
    title: 'Write and read latency, p99 (reads are dotted)',
    format: millis,
    metrics: { write_p99_millis: 'Writes', read_p99_millis: 'Reads' },
  },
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
export function Charts({ trends, rows }) {
  const [moment, choose] = useState(null);
  const step = trends.interval_millis;
  const known = trends.members.flatMap((member) => member.times);
  const last = Math.max(Math.floor(trends.now / step) * step, ...known);
  const minutes = Math.min(30, Math.max(1, Math.ceil((last - Math.min(last, ...known)) / MINUTE)));
  const times = Array.from({ length: (minutes * MINUTE) / step + 1 }, (_, i) => last - minutes * MINUTE + i * step);
  const chosen = times.includes(moment) ? moment : null;
  const period = minutes === 1 ? 'Last minute' : `Last ${counted(minutes, 'minute')}`;
  const latest = known.length > 0 ? 'latest values' : 'The first values arrive within 10 seconds.';
  const note = chosen === null ? latest : `values at ${clock(chosen, 'medium')}`;
  const chart = (kind) => html`
    <${Chart} ...${kind} trends=${trends} rows=${rows} times=${times} chosen=${chosen} choose=${choose} />`;
  return html`
    <h2>${period} <small aria-live="polite">${note}</small></h2>
    <div class="charts">${CHARTS.map(chart)}</div>`;
}

function Chart({ title, format, metrics, trends, rows, times, chosen, choose }) {
  const values = (member, metric) => {
    const found = trends.members.find((one) => one.id === member.id);
    const byTime = new Map(found?.times.map((time, i) => [time, found[metric][i]]));
    return times.map((time) => byTime.get(time) ?? null);
  };
  const value = (member, metric) =>
    chosen === null ? lastValue(trends, member, metric) : values(member, metric)[times.indexOf(chosen)];
  const lines = rows.flatMap((member, i) =>
    Object.keys(metrics).map((metric, second) => ({
      color: colorOf(i),
      dotted: second > 0,
      values: values(member, metric),
    })),
  );
  return html`
    <figure>
      <figcaption>${title}</figcaption>
      <${Plot} key=${rows.map((member) => member.id).join()} title=${title} format=${format}
        times=${times} lines=${lines} chosen=${chosen} choose=${choose} />
      <${Legend} rows=${rows} metrics=${metrics} format=${format} value=${value} />
    </figure>`;
}

/** @param value returns the value to show for a member and a metric */
function Legend({ rows, metrics, format, value }) {
  const reading = (member, metric, second) => html`
    ${second > 0 && '/'}
    <data id="${metric}-${member.id}" title=${metrics[metric]} value=${String(value(member, metric) ?? '')}>
      ${format(value(member, metric))}
    </data>`;
  const entry = (member, i) => html`
    <li>
      <i class="swatch" style=${{ background: `var(${colorOf(i)})` }}></i>
      <span class="quiet">${rows.length > 1 ? `Member ${member.label}` : 'Server'}</span>
      ${Object.keys(metrics).map((metric, second) => reading(member, metric, second))}
    </li>`;
  return html`<ul class="legend">${rows.map(entry)}</ul>`;
}

/** The drawing area of a chart. uPlot owns its content. The pointer or the arrow keys select a point in time. */
function Plot({ title, format, times, lines, chosen, choose }) {
  const element = useRef(null);
  const drawing = useRef(null);
  useLayoutEffect(() => {
    const data = [times, ...lines.map((line) => line.values)];
    drawing.current ??= draw(element.current, optionsOf(lines, format), data);
    const { plot } = drawing.current;
    if (JSON.stringify(data) !== JSON.stringify(plot.data)) {
      plot.setData(data);
    }
    plot.over.onpointermove = (event) => choose(times[plot.posToIdx(event.offsetX)]);
    plot.over.onpointerleave = () => choose(null);
    if (chosen !== null) {
      plot.setCursor({ left: plot.valToPos(chosen, 'x'), top: 0 });
      return () => plot.setCursor({ left: -10, top: 0 });
    }
  });
  useLayoutEffect(() => () => drawing.current?.destroy(), []);
  const move = (event) => {
    const at = chosen === null ? times.length - 1 : times.indexOf(chosen);
    const targets = {
      ArrowLeft: Math.max(0, at - 1),
      ArrowRight: at + 1,
      Home: 0,
      End: times.length,
      Escape: times.length,
    };
    const next = targets[event.key];
    if (next !== undefined) {
      event.preventDefault();
      choose(times[next] ?? null);
    }
  };
  return html`
    <div ref=${element} class="plot" tabindex="0" role="group"
      aria-label="${title}. Use the arrow keys to select a time."
      onKeyDown=${move} onBlur=${() => choose(null)}></div>`;
}

/** Creates a `plot` that follows the width of its element and the color scheme, until `destroy` is called. */
function draw(element, options, data) {
  const size = () => ({ width: element.clientWidth, height: HEIGHT });
  const plot = new uPlot({ ...options, ...size() }, data, element);
  element.plot = plot; // Tests read the lines here.
  const resizes = new ResizeObserver(() => requestAnimationFrame(() => plot.setSize(size())));
  resizes.observe(element);
  const scheme = matchMedia('(prefers-color-scheme: dark)');
  scheme.onchange = () => plot.redraw();
  const destroy = () => {
    resizes.disconnect();
    scheme.onchange = null;
    plot.destroy();
  };
  return { plot, destroy };
}

function optionsOf(lines, format) {
  const axis = {
    stroke: () => color('--quiet'),
    font: '12px system-ui, sans-serif',
    ticks: { show: false },
    grid: { stroke: () => color('--line'), width: 1 },
  };
  const timeLabels = (_plot, all, _axis, _space, step) =>
    all.map((one) => clock(one, step < MINUTE ? 'medium' : 'short'));
  const series = lines.map((line) => {
    const stroke = () => color(line.color);
    // Draw a dot for an isolated value, which would have no line.
    const points = { show: false, filter: (plot, index) => isolated(plot.data[index]), size: 4, fill: stroke };
    return { stroke, width: 1.5, dash: line.dotted ? [2, 3] : [], points };
  });
  return {
    ms: 1,
    padding: [8, 28, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, points: { show: false } },
    scales: { y: { range: (_plot, _least, most) => [0, Math.max(1, most * 1.1)] } },
    axes: [
      { ...axis, size: 24, space: 80, incrs: TIME_TICKS, values: timeLabels },
      { ...axis, size: 60, space: 32, incrs: VALUE_TICKS, values: (_plot, all) => all.map(short(format)) },
    ],
    series: [{}, ...series],
  };
}

/** Returns the indexes of the values that have no neighbor. */
function isolated(values) {
  const has = (index) => (values[index] ?? null) !== null;
  return values.flatMap((_, i) => (has(i) && !has(i - 1) && !has(i + 1) ? [i] : []));
}

/** Returns a compact format for a chart's axis labels. */
const short = (format) => (value) =>
  format === rounded && value >= 10_000 ? `${number(value / 1000)}k` : format(value);
