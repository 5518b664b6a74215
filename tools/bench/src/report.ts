/** One measurement in the report. */
export interface Row {
  readonly scenario: string;
  readonly metric: string;
  readonly value: number;
  readonly unit: string;
  /** The system or build that was measured, if several are compared. */
  readonly contender?: string;
  /** The lowest and the highest value of the rounds, if there were several. */
  readonly spread?: readonly [lowest: number, highest: number];
  /** When several systems are compared: this row's value divided by the value of the first system. */
  readonly times?: number;
  /** A remark that is printed next to the value, to help interpret it. */
  readonly note?: string;
  /** An upper bound for the value. Exceeding it fails the run. */
  readonly atMost?: number;
  /** What to do if the value exceeds `atMost`. */
  readonly advice?: string;
}

/** A time interval, in milliseconds on this process's monotonic clock. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** Runs `work` and returns when it started and finished. */
export async function timed(work: () => Promise<unknown>): Promise<Span> {
  const from = performance.now();
  await work();
  return { from, to: performance.now() };
}

/** Returns an error message for each row that exceeds its `atMost` bound, and then each of their advices once. */
export function brokenBounds(rows: readonly Row[]): string[] {
  const broken = rows.filter(({ value, atMost }) => atMost !== undefined && !(value <= atMost));
  return [
    ...broken.map(
      ({ scenario, metric, value, unit, atMost }) =>
        `${scenario}: ${metric} is ${formatValue(value)} ${unit}, more than the ${String(atMost)} that there may be`,
    ),
    ...new Set(broken.flatMap(({ advice }) => advice ?? [])),
  ];
}

/** The middle value, or the mean of the two middle values. Returns 0 for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length / 2;
  const upper = sorted[Math.floor(middle)] ?? 0;
  return Number.isInteger(middle) ? (upper + (sorted[middle - 1] ?? 0)) / 2 : upper;
}

/** Returns the quantile `q` of the values, such as the 99th percentile for 0.99. Returns 0 for an empty list. */
export function quantile(values: readonly number[], q: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(q * sorted.length))] ?? 0;
}

/** Returns rows for the median, the 99th percentile and the maximum of these latencies. */
export function latencyRows(scenario: string, metric: string, valuesMs: readonly number[]): Row[] {
  const row = (which: string, value: number): Row => ({ scenario, metric: `${metric} ${which}`, value, unit: 'ms' });
  return [row('p50', median(valuesMs)), row('p99', quantile(valuesMs, 0.99)), row('max', Math.max(...valuesMs))];
}

/** Formats rows as an aligned table, leaving out empty columns. */
export function formatRows(rows: readonly Row[]): string {
  const cells = rows.map(({ scenario, metric, contender = '', value, unit, spread, times, note = '' }) => [
    scenario,
    metric,
    contender,
    formatValue(value),
    unit,
    spread === undefined ? '' : `(${spread.map(formatValue).join(' to ')})`,
    times === undefined ? '' : `${times.toPrecision(3)} times`,
    note,
  ]);
  const widths = COLUMN_SIDES.map((_side, column) => Math.max(0, ...cells.map((row) => row[column]?.length ?? 0)));
  return cells
    .map((row) =>
      row
        .map((cell, column) => (COLUMN_SIDES[column] ?? pad.left)(cell, widths[column] ?? 0))
        .filter((_cell, column) => widths[column] !== 0)
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

const pad = {
  left: (cell: string, width: number) => cell.padEnd(width),
  right: (cell: string, width: number) => cell.padStart(width),
};
const COLUMN_SIDES = [pad.left, pad.left, pad.left, pad.right, pad.left, pad.left, pad.right, pad.left];

function formatValue(value: number): string {
  return value >= 100 ? String(Math.round(value)) : value.toPrecision(3);
}
