import type { Row } from '../report.js';

/** A report row for a duration that Synod promises to users. It shows the bound, and exceeding it fails the run. */
export function promisedTime(scenario: string, metric: string, valueMs: number, atMostMs: number): Row {
  return { scenario, metric, value: valueMs, unit: 'ms', atMost: atMostMs, note: `at most ${String(atMostMs)}` };
}
