import type { Row } from '../report.js';

/**
 * Builds a benchmark report row for a duration that Synod promises to keep below `atMostMs`. The row shows that limit,
 * and the benchmark fails if `valueMs` exceeds it.
 */
export function promisedTime(scenario: string, metric: string, valueMs: number, atMostMs: number): Row {
  return { scenario, metric, value: valueMs, unit: 'ms', atMost: atMostMs, note: `at most ${String(atMostMs)}` };
}
