export interface HistoryLimits {
  /** Above this number of records, the largest queues lose their oldest. Records that a schedule keeps don't count. */
  readonly maxRecords: number;
  readonly keptForMs: number;
  /** True if the operator has set `keptForMs`. It then also ends kept runs, and a queue's longer retention. */
  readonly isAgeExplicit?: boolean;
  /** The budget for the records that only their schedules keep. Default: {@link KEPT_RUNS_BYTES}. */
  readonly keptRunsBytes?: number;
}

export const DEFAULT_HISTORY_LIMITS: HistoryLimits = { maxRecords: 1_000_000, keptForMs: 30 * 24 * 3_600_000 };

/** Enough for 100 runs of 1,000 schedules, at 10 KiB for a run with its steps. */
export const KEPT_RUNS_BYTES = 2 ** 30;

/** Returns the limits for the options `--history-jobs` and `--history-for`. */
export function historyLimits(maxRecords: number, keptForMs: number | undefined): HistoryLimits {
  return {
    maxRecords,
    keptForMs: keptForMs ?? DEFAULT_HISTORY_LIMITS.keptForMs,
    isAgeExplicit: keptForMs !== undefined,
  };
}
