import type { Clock } from '@synod/base';
import type { ExposedMetrics } from '@synod/observability';
import type { Propose } from '../kernel/commands/gateway-options.js';

/** Histogram bucket bounds, in seconds. */
const COMMAND_BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

/** Wraps `propose` to count failures, and to measure the time until this coordinator has applied each command. */
export function timedProposals(propose: Propose, metrics: ExposedMetrics, clock: Pick<Clock, 'monotonicMs'>): Propose {
  const durations = metrics.histogram(
    'synod_command_applied_duration_seconds',
    'Time from proposing a client command until this coordinator has applied it',
    COMMAND_BUCKETS,
    ['command'],
  );
  const failures = metrics.counter(
    'synod_command_failures_total',
    'Client commands whose outcome this coordinator did not learn',
    ['command'],
  );
  return async (command, options) => {
    const startedMs = clock.monotonicMs();
    const labels = { command: command.type };
    try {
      const reply = await propose(command, options);
      durations.observe((clock.monotonicMs() - startedMs) / 1_000, labels);
      return reply;
    } catch (error) {
      failures.add(1, labels);
      throw error;
    }
  };
}
