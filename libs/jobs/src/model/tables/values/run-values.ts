import { compareText } from '../../../collections/compare.js';
import { text, texts } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import type { JobId } from '../../records/jobs/job.js';
import { runIdAt } from '../../records/schedules/kept-runs.js';
import type { KeptRuns, RunRef } from '../../records/schedules/kept-runs.js';
import { Row } from '../../rows/rows.js';
import type { RowKind, RowTable } from '../../rows/rows.js';
import type { ValueUses } from '../../storage/value-uses.js';
import { hashOfWords, isSha256, wordsOfHash, WORDS_PER_HASH } from './hash-words.js';

const runValuesRow = record({ scheduleId: text, runId: text, hashes: texts });
export type RunValuesRow = ValueOf<typeof runValuesRow>;

/** The values of one finished run. Their hashes are kept outside the JavaScript heap. */
export class RunEntry extends Row {
  readonly scheduleId: string;
  readonly runId: JobId;
  private readonly words: Int32Array;

  constructor({ scheduleId, runId, hashes }: RunValuesRow) {
    super();
    this.scheduleId = scheduleId;
    this.runId = runId;
    this.words = Int32Array.from(hashes.flatMap(wordsOfHash));
  }

  get size(): number {
    return this.words.length / WORDS_PER_HASH;
  }

  toRow(): RunValuesRow {
    const hashes = Array.from({ length: this.size }, (_, index) =>
      hashOfWords(this.words.subarray(index * WORDS_PER_HASH, (index + 1) * WORDS_PER_HASH)),
    );
    return { scheduleId: this.scheduleId, runId: this.runId, hashes };
  }
}

export const RUN_VALUES_ROWS: RowKind<RunEntry, RunValuesRow> = {
  letter: 'vr',
  shape: runValuesRow,
  valueOf: (run) => run.toRow(),
  rowsPerPage: 32,
};

/**
 * Holds the values of the finished runs that schedules keep, because those runs are only in the history. A run that is no
 * longer kept is outdated. It stays here until `releaseOutdated` reaches it, so deleting a schedule takes little work.
 */
export class RunValues {
  runCount = 0;
  /** The number of hashes in all runs. */
  hashCount = 0;
  /** The runs of each schedule that has any, oldest first. */
  private readonly bySchedule = new Map<string, RunEntry[]>();
  /** The ids of the schedules whose oldest run here is outdated. */
  private readonly outdated = new Set<string>();

  constructor(
    private readonly rows: RowTable<RunEntry>,
    private readonly uses: ValueUses,
    private readonly keptRunsOf: (scheduleId: string) => KeptRuns | undefined,
  ) {}

  get hasOutdated(): boolean {
    return this.outdated.size > 0;
  }

  /** Returns all rows, for invariant checks. */
  all(): readonly RunValuesRow[] {
    return [...this.bySchedule.values()].flat().map((run) => run.toRow());
  }

  isKept({ scheduleId, runId }: RunRef): boolean {
    const oldestId = runIdAt(this.keptRunsOf(scheduleId)?.runIds ?? '', 0);
    return oldestId !== undefined && runId >= oldestId;
  }

  /** Replaces the values of a run. */
  set(run: RunRef, named: readonly string[]): void {
    this.delete(run);
    const hashes = [...new Set(named)].filter(isSha256).sort(compareText);
    if (hashes.length === 0) return;
    this.rows.add(this.insert({ ...run, hashes }));
    this.uses.retain(hashes.map((sha256) => ({ sha256 })));
    this.review(run.scheduleId);
  }

  delete({ scheduleId, runId }: RunRef): void {
    const runs = this.bySchedule.get(scheduleId) ?? [];
    const index = indexOf(runs, runId);
    const run = runs[index];
    if (run?.runId !== runId) return;
    runs.splice(index, 1);
    if (runs.length === 0) this.bySchedule.delete(scheduleId);
    this.runCount -= 1;
    this.hashCount -= run.size;
    this.rows.remove(run);
    this.uses.release(run.toRow().hashes.map((sha256) => ({ sha256 })));
    this.review(scheduleId);
  }

  /** Call this whenever the runs that a schedule keeps have changed. */
  review(scheduleId: string): void {
    const oldest = this.bySchedule.get(scheduleId)?.[0];
    if (oldest === undefined || this.isKept(oldest)) this.outdated.delete(scheduleId);
    else this.outdated.add(scheduleId);
  }

  /** Deletes outdated runs, until it has released at least `maxValues` values or none is left. */
  releaseOutdated(maxValues: number): void {
    let released = 0;
    for (const scheduleId of [...this.outdated].sort(compareText)) {
      while (this.outdated.has(scheduleId)) {
        if (released >= maxValues) return;
        const oldest = this.bySchedule.get(scheduleId)?.[0] as RunEntry;
        released += oldest.size;
        this.delete(oldest);
      }
    }
  }

  /** Restores a run from a checkpoint. Returns undefined if it is invalid, or already exists. */
  restore(row: RunValuesRow): RunEntry | undefined {
    const runs = this.bySchedule.get(row.scheduleId) ?? [];
    const exists = runs[indexOf(runs, row.runId)]?.runId === row.runId;
    return exists || !row.hashes.every(isSha256) ? undefined : this.insert(row);
  }

  /** Call this after the schedules have been restored. */
  finishRestore(): void {
    for (const scheduleId of this.bySchedule.keys()) this.review(scheduleId);
  }

  private insert(row: RunValuesRow): RunEntry {
    const run = new RunEntry(row);
    const runs = this.bySchedule.get(row.scheduleId) ?? [];
    runs.splice(indexOf(runs, row.runId), 0, run);
    this.bySchedule.set(row.scheduleId, runs);
    this.runCount += 1;
    this.hashCount += run.size;
    return run;
  }
}

/** Returns the index of the oldest run whose id is not below `runId`, or the number of runs if there is none. */
function indexOf(runs: readonly RunEntry[], runId: JobId): number {
  let low = 0;
  for (let high = runs.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((runs[middle] as RunEntry).runId < runId) low = middle + 1;
    else high = middle;
  }
  return low;
}
