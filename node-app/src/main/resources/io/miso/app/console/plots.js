// What was sent, how far others were behind, and what grew: plots by uPlot.
import { bytes, count, duration, element, time } from './text.js';

const SHORTEST_S = 300;
const HEIGHT = 130;

const PLOTS = [
  { title: 'Peer traffic', show: (v) => `${bytes(v)}/s`, least: 100, lines: [['sent', '--first', 'rate', 1], ['received', '--second', 'rate', 2]] },
  { title: 'Oldest unacknowledged change', show: duration, least: 1000, lines: [['', '--first', 'value', 4]] },
  { title: 'Values on this node', show: count, lines: [['', '--first', 'value', 5]] },
  { title: 'Heap in use', show: bytes, lines: [['', '--first', 'value', 6]] },
  { title: 'Commands per second', place: 'redis-plots', show: (v) => count(Math.round(v)), least: 10, lines: [['', '--first', 'rate', 7]] },
];

const dark = matchMedia('(prefers-color-scheme: dark)');
let drawn = [];

// By how much a total grew a second; a peer that was forgotten takes its part with it.
export function rate(samples, column) {
  return samples.map((sample, i) => i === 0
    ? null
    : Math.max(0, (sample[column] - samples[i - 1][column]) / (sample[0] - samples[i - 1][0]) * 1000));
}

function series(samples, startedAt, { lines }) {
  return [
    samples.map((sample) => (startedAt + sample[0]) / 1000),
    ...lines.map(([, , kind, column]) => kind === 'rate' ? rate(samples, column) : samples.map((sample) => sample[column])),
  ];
}

function draw(place, plot) {
  const style = getComputedStyle(document.documentElement);
  const colour = (name) => style.getPropertyValue(name).trim();
  const readout = element('span', 'readout');
  const box = element('div', 'plot');
  const figure = element('figure', '', element('figcaption', '', element('span', '', plot.title), readout), box);
  place.append(figure);
  const axis = { stroke: colour('--quiet'), grid: { stroke: colour('--line'), width: 1 }, ticks: { show: false }, font: '11px system-ui' };
  const read = (u) => {
    const last = u.data[0].length - 1;
    const at = u.cursor.idx ?? last;
    if (at < 0) return;
    const values = plot.lines.map(([label, name], i) => {
      const value = u.data[i + 1][at];
      const shown = element('span', name.slice(2), `${label} ${value == null ? '-' : plot.show(value)}`.trim());
      return shown;
    });
    readout.replaceChildren(...(at === last ? [] : [time(u.data[0][at] * 1000)]), ...values);
  };
  const chart = new uPlot({
    width: box.clientWidth || 300,
    height: HEIGHT,
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: { range: (u, min, max) => [Math.min(min, max - SHORTEST_S), max] },
      y: { range: (u, min, max) => [0, Math.max(plot.least ?? 1, max * 1.15)] },
    },
    axes: [
      { ...axis, size: 24, space: 70, values: (u, ticks) => ticks.map((at) => new Date(at * 1000).toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit' })), incrs: [60, 120, 300, 600] },
      { ...axis, size: 66, space: 28, values: (u, ticks) => ticks.map((value) => plot.show(value)) },
    ],
    series: [{}, ...plot.lines.map(([label, name]) => ({ label, stroke: colour(name), width: 1.5, fill: plot.lines.length === 1 ? colour(`${name}-fill`) : undefined, points: { show: false } }))],
    hooks: { setCursor: [read], setData: [read] },
  }, [[], ...plot.lines.map(() => [])], box);
  return { plot, chart, box };
}

const placeOf = (plot) => document.getElementById(plot.place ?? 'plots');

export function showPlots(samples, startedAt) {
  const visible = PLOTS.filter((plot) => !placeOf(plot).closest('[hidden]'));
  if (drawn.length !== visible.length) {
    drawn.forEach(({ chart }) => chart.destroy());
    PLOTS.forEach((plot) => placeOf(plot).replaceChildren());
    drawn = visible.map((plot) => draw(placeOf(plot), plot));
  }
  drawn.forEach(({ plot, chart }) => chart.setData(series(samples, startedAt, plot)));
}

addEventListener('resize', () =>
  drawn.forEach(({ chart, box }) => chart.setSize({ width: box.clientWidth, height: HEIGHT })));

// Drawn anew with the next figures.
dark.addEventListener('change', () => {
  drawn.forEach(({ chart }) => chart.destroy());
  drawn = [];
});
