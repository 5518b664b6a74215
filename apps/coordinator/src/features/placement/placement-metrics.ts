import type { ExposedMetrics } from '@synod/observability';

/** Histogram buckets for the duration of one run of the planner, in seconds. */
const PASS_BUCKETS = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25];

/** Registers the planner's metrics, and returns a function that records one run of the planner. */
export function plannerMetrics(metrics: ExposedMetrics): (assignments: number, durationMs: number) => void {
  const passes = metrics.histogram('synod_planner_pass_duration_seconds', 'Duration of one planner pass', PASS_BUCKETS);
  const assignments = metrics.counter('synod_planner_assignments_total', 'Assignments that the planner proposed');
  return (count, durationMs) => {
    passes.observe(durationMs / 1_000);
    if (count > 0) assignments.add(count);
  };
}
