import type { Row } from '../report.js';

/** A time that users are promised. The row shows the bound, and a run that exceeds it fails. */
export function promisedTime(scenario: string, metric: string, valueMs: number, atMostMs: number): Row {
  return { scenario, metric, value: valueMs, unit: 'ms', atMost: atMostMs, note: `at most ${String(atMostMs)}` };
}
