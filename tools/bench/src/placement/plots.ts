import { init } from 'echarts';
import type { PolicyFigures } from './workload/measure-policies.js';

/** An SVG chart and its file name. */
export interface Plot {
  readonly fileName: string;
  readonly svg: string;
}

/** The smallest value plotted on a logarithmic axis, which can't show zero. */
const LOG_FLOOR = 1;
const WIDTH = 760;
const HEIGHT = 420;
/** The Okabe-Ito palette, which colour-blind readers can tell apart. */
const COLOURS = ['#0072B2', '#E69F00', '#009E73', '#CC79A7', '#D55E00', '#56B4E9', '#000000'];
const TEXT = { fontFamily: 'sans-serif', color: '#222' };

export function policyPlots(figures: readonly PolicyFigures[]): Plot[] {
  const names = figures.map(({ policy }) => policy);
  const lost = barPlot('Time that jobs lose to waiting and sharing (less is better)', 'ms', true, names, {
    median: figures.map(({ lostP50Ms }) => Math.max(LOG_FLOOR, lostP50Ms)),
    '99th percentile': figures.map(({ lostP99Ms }) => Math.max(LOG_FLOOR, lostP99Ms)),
  });
  const use = barPlot('Use of the workers, and keys that meet a warm one', '%', false, names, {
    'mean utilisation': figures.map(({ meanUtilisation }) => 100 * meanUtilisation),
    'busiest worker': figures.map(({ worstUtilisation }) => 100 * worstUtilisation),
    'jobs that find their key warm': figures.map(({ warm }) => 100 * warm),
  });
  return [
    { fileName: 'policies-lost-time.svg', svg: lost },
    { fileName: 'policies-utilisation.svg', svg: use },
  ];
}

function barPlot(
  title: string,
  yName: string,
  yIsLog: boolean,
  names: readonly string[],
  series: Readonly<Record<string, readonly (number | null)[]>>,
): string {
  return render({
    ...frame(title),
    xAxis: {
      type: 'category',
      data: names,
      axisLabel: { ...TEXT, interval: 0, rotate: names.length > 6 ? 25 : 0 },
    },
    yAxis: { type: yIsLog ? 'log' : 'value', name: yName, ...axisText() },
    series: Object.entries(series).map(([name, data]) => ({
      type: 'bar',
      name,
      data,
      barGap: '5%',
      label: { show: true, position: 'top', fontSize: 9, formatter: shortNumber },
    })),
  });
}

function shortNumber({ value }: { readonly value: unknown }): string {
  if (typeof value !== 'number') return '';
  if (value === LOG_FLOOR) return '< 1';
  return value >= 100 ? String(Math.round(value)) : String(Number(value.toPrecision(2)));
}

function frame(title: string): Record<string, unknown> {
  return {
    animation: false,
    backgroundColor: '#fff',
    color: COLOURS,
    textStyle: TEXT,
    title: { text: title, left: 'center', top: 8, textStyle: { ...TEXT, fontSize: 15, fontWeight: 'normal' } },
    // Without a browser, ECharts underestimates text widths, so the legend needs a wide gap.
    legend: { top: 34, itemGap: 26, textStyle: TEXT },
    grid: { left: 92, right: 24, top: 84, bottom: 64 },
  };
}

function axisText(): Record<string, unknown> {
  return { axisLabel: { ...TEXT, formatter: (value: number) => value.toLocaleString('en') }, nameTextStyle: TEXT };
}

function render(option: Record<string, unknown>): string {
  const chart = init(null, null, { renderer: 'svg', ssr: true, width: WIDTH, height: HEIGHT });
  chart.setOption(option);
  const svg = chart.renderToSVGString();
  // Dispose of the chart, or its timer would keep the process from exiting.
  chart.dispose();
  return `${svg}\n`;
}
