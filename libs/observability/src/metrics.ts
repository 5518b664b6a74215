import { setImmediate as nextTurn, setTimeout } from 'node:timers/promises';
import { assert } from '@synod/base';
import type { MetricLabels, Metrics } from '@synod/base';
import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client';
import { standardError } from './standard-streams.js';

/** The {@link Metrics} interface, extended with what is needed to serve the `/metrics` endpoint. */
export interface ExposedMetrics extends Metrics {
  /**
   * Registers a gauge that is computed on each scrape. `read` returns the current values with their labels; series that
   * it no longer returns disappear. Call it once per name.
   */
  observed(name: string, help: string, labelNames: readonly string[], read: () => Iterable<ObservedValue>): void;
  /** Renders all metrics in Prometheus' text format. */
  exposition(): Promise<string>;
  /** The HTTP `Content-Type` of the text that `exposition()` returns. */
  readonly contentType: string;
}

export interface ObservedValue {
  readonly value: number;
  readonly labels?: MetricLabels;
}

export interface MetricsSettings {
  /**
   * Whether to measure the process's CPU, memory, event loop and dropped log lines. Default true. Measuring starts
   * with the first scrape, because monitoring the event loop wakes the process a hundred times a second.
   */
  readonly processMetrics?: boolean;
  /** The most label combinations per metric: 1 to 100,000, default 1,000. Further label values become `other`. */
  readonly maxSeries?: number;
}

const DEFAULT_MAX_SERIES = 1_000;
/** How long a scrape may compute before it lets the event loop turn. */
const SCRAPE_SLICE_MS = 20;
const EVENT_LOOP_SAMPLES_MS = 10;
/**
 * Gauges of prom-client that `promtool check metrics` refuses, because `_total` is reserved for counters. Each is only
 * the sum of the gauge with the same name but without that suffix.
 */
const MISNAMED_GAUGES = [
  'nodejs_active_handles_total',
  'nodejs_active_requests_total',
  'nodejs_active_resources_total',
];

/** Creates metrics with a registry of their own. Asking twice for a name gives the same metric. */
export function createMetrics(settings: MetricsSettings = {}): ExposedMetrics {
  const registry = new Registry();
  let processIsMeasured = (settings.processMetrics ?? true) ? undefined : Promise.resolve();
  const known = new Map<string, { readonly kind: string; readonly metric: unknown }>();
  const once = <M>(kind: string, name: string, labelNames: readonly string[], create: () => M): M => {
    const signature = `${kind} ${labelNames.join()}`;
    const entry = known.get(name) ?? { kind: signature, metric: create() };
    assert(entry.kind === signature, 'a metric has one kind and one set of labels', () => `${name}: ${signature}`);
    known.set(name, entry);
    return entry.metric as M;
  };
  const bounded = (labelNames: readonly string[]) => boundLabels(labelNames, settings.maxSeries ?? DEFAULT_MAX_SERIES);
  const options = (name: string, help: string, labelNames: readonly string[]) => ({
    name,
    help,
    labelNames,
    registers: [registry],
  });
  return {
    counter: (name, help, labelNames = []) =>
      once('counter', name, labelNames, () => {
        const counter = new Counter<string>(options(name, help, labelNames));
        const labelled = bounded(labelNames);
        return { add: (amount = 1, labels) => (labels ? counter.inc(labelled(labels), amount) : counter.inc(amount)) };
      }),
    gauge: (name, help, labelNames = []) =>
      once('gauge', name, labelNames, () => {
        const gauge = new Gauge<string>(options(name, help, labelNames));
        const labelled = bounded(labelNames);
        return { set: (value, labels) => (labels ? gauge.set(labelled(labels), value) : gauge.set(value)) };
      }),
    histogram: (name, help, buckets, labelNames = []) =>
      once('histogram', name, labelNames, () => {
        const histogram = new Histogram<string>({ ...options(name, help, labelNames), buckets: [...buckets] });
        const labelled = bounded(labelNames);
        return {
          observe: (value, labels) => (labels ? histogram.observe(labelled(labels), value) : histogram.observe(value)),
        };
      }),
    observed: (name, help, labelNames, read) => {
      const limit = settings.maxSeries ?? DEFAULT_MAX_SERIES;
      once('observed', name, labelNames, () => observedGauge(options(name, help, labelNames), read, limit));
    },
    exposition: async () => {
      processIsMeasured ??= measureProcess(registry);
      await processIsMeasured;
      return render(registry);
    },
    contentType: registry.contentType,
  };
}

/** Renders one metric at a time, because each of many gauges may read thousands of queues or schedules. */
async function render(registry: Registry): Promise<string> {
  const texts: string[] = [];
  let sliceStartMs = performance.now();
  for (const { name } of registry.getMetricsAsArray()) {
    texts.push(await registry.getSingleMetricAsString(name));
    if (performance.now() - sliceStartMs < SCRAPE_SLICE_MS) continue;
    await nextTurn();
    sliceStartMs = performance.now();
  }
  return `${texts.join('\n\n')}\n`;
}

async function measureProcess(register: Registry): Promise<void> {
  collectDefaultMetrics({ register, eventLoopMonitoringPrecision: EVENT_LOOP_SAMPLES_MS });
  for (const name of MISNAMED_GAUGES) register.removeSingleMetric(name);
  new Counter({
    name: 'synod_logging_dropped_lines_total',
    help: 'Log lines that were dropped, because stderr did not take them',
    registers: [register],
    collect() {
      this.reset();
      this.inc(standardError().droppedLines);
    },
  });
  // Wait for the first event loop samples. Until then the delay metrics would be NaN.
  for (let turn = 0; turn < 3; turn += 1) await setTimeout(2 * EVENT_LOOP_SAMPLES_MS);
}

function observedGauge(
  options: {
    readonly name: string;
    readonly help: string;
    readonly labelNames: readonly string[];
    readonly registers: Registry[];
  },
  read: () => Iterable<ObservedValue>,
  maxSeries: number,
): Gauge<string> {
  const { labelNames, ...rest } = options;
  return new Gauge<string>({
    ...rest,
    labelNames: [...labelNames],
    collect() {
      this.reset();
      // For a gauge without labels, `reset` leaves a value of 0. Remove it, so that the gauge is absent if `read`
      // returns nothing.
      if (labelNames.length === 0) this.remove();
      let shown = 0;
      for (const { value, labels } of read()) {
        // Export only the first `maxSeries` values of this scrape. Series from earlier scrapes don't count towards the
        // limit.
        if (shown >= maxSeries) break;
        shown += 1;
        if (labels === undefined) this.set(value);
        else this.set(labels, value);
      }
    },
  });
}

/** Limits a metric's label combinations. Beyond `maxSeries`, new combinations are all mapped to `other`. */
function boundLabels(labelNames: readonly string[], maxSeries: number): (labels: MetricLabels) => MetricLabels {
  const seen = new Set<string>();
  const other = Object.fromEntries(labelNames.map((name) => [name, 'other']));
  return (labels) => {
    let key = '';
    for (const name of labelNames) key += `${labels[name] ?? ''}\u0000`;
    if (seen.has(key)) return labels;
    if (seen.size >= maxSeries) return other;
    seen.add(key);
    return labels;
  };
}
