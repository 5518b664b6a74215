import type { ExposedMetrics } from '@synod/observability';
import type { Component } from './component.js';

/**
 * Wraps a registry so that a metric's error degrades `component`. The error then neither reaches the code that is being
 * measured, nor keeps the other metrics from being scraped. A gauge that can't be read is left out of the scrape.
 */
export function guardedMetrics(metrics: ExposedMetrics, component: Component): ExposedMetrics {
  return {
    ...metrics,
    counter: (...declaration) => {
      const counter = metrics.counter(...declaration);
      return { add: component.guard((amount, labels) => counter.add(amount, labels)) };
    },
    gauge: (...declaration) => {
      const gauge = metrics.gauge(...declaration);
      return { set: component.guard((value, labels) => gauge.set(value, labels)) };
    },
    histogram: (...declaration) => {
      const histogram = metrics.histogram(...declaration);
      return { observe: component.guard((value, labels) => histogram.observe(value, labels)) };
    },
    observed: (name, help, labelNames, read) => {
      metrics.observed(name, help, labelNames, function* () {
        try {
          yield* read();
        } catch (error) {
          component.fail(error, name);
        }
      });
    },
  };
}
