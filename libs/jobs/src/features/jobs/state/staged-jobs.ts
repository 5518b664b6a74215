import { jobSource, jobSpec } from '../job.js';
import { count, optional, text } from '../../../record-declarations/cells.js';
import { hashedOnce, list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { KeyedRows, keyedRowKind } from '../../../checkpoints/keyed-rows.js';
import type { KeyedRow } from '../../../checkpoints/keyed-rows.js';
import type { RowKind, RowTable } from '../../../checkpoints/rows.js';

const acceptance = record({
  /** `slot` and `firstIndex` form the id of the first job in this batch of specs. */
  slot: count,
  firstIndex: count,
  principal: text,
  source: optional(jobSource),
});

const stagedSlice = record({
  order: count,
  stagingId: text,
  specs: hashedOnce(list(jobSpec)),
  /** When this batch of specs was uploaded or, once its submission is accepted, the time of acceptance. */
  atMs: count,
  accepted: optional(acceptance),
});
/** One batch of specs from a large submission, whose jobs have not been created yet. */
export type StagedSlice = ValueOf<typeof stagedSlice>;

export const STAGED_ROWS: RowKind<KeyedRow<StagedSlice>, StagedSlice> = {
  ...keyedRowKind('p', stagedSlice),
  rowsPerPage: 1,
};

/**
 * An uploaded batch of specs is dropped if no `submitJobs` command accepts it within this time. Coordinators give up on
 * a submission much earlier. Changing this value needs a new feature level.
 */
export const UNCLAIMED_SLICE_LIFETIME_MS = 60_000;

/**
 * Large submissions are uploaded in batches of specs, called slices. This class holds each slice until its jobs are
 * created, or until it is dropped because no `submitJobs` command accepted it.
 */
export class StagedJobs {
  /** The number of jobs in all slices. */
  jobCount = 0;
  /** The number of jobs in accepted slices. */
  acceptedJobCount = 0;
  /** The slice that is due first, to be turned into jobs or dropped. */
  private first: StagedSlice | undefined = undefined;
  private readonly slices: KeyedRows<number, StagedSlice>;

  constructor(private readonly rows: RowTable<KeyedRow<StagedSlice>>) {
    this.slices = new KeyedRows(rows, ({ order }) => order);
  }

  get nextDueMs(): number | undefined {
    return this.first && dueMs(this.first);
  }

  /** Returns the first due slice. The caller creates its jobs if it was accepted, and drops it otherwise. */
  firstDue(timeMs: number): StagedSlice | undefined {
    return this.first !== undefined && dueMs(this.first) <= timeMs ? this.first : undefined;
  }

  /** Returns all slices in the order in which they were staged. */
  all(): readonly StagedSlice[] {
    return this.slices.all();
  }

  unclaimed(stagingId: string): readonly StagedSlice[] {
    return this.all().filter((slice) => slice.stagingId === stagingId && slice.accepted === undefined);
  }

  /** Whether the job with this slot and index is accepted but not yet created. */
  awaits(slot: number, index: number): boolean {
    return this.all().some(
      ({ accepted, specs }) =>
        accepted?.slot === slot && index >= accepted.firstIndex && index < accepted.firstIndex + specs.length,
    );
  }

  /**
   * Stores a batch of specs that was just uploaded or accepted. Hashes it right away, so that no later log entry has to
   * hash all batches at once.
   */
  set(slice: StagedSlice): void {
    this.slices.set(slice);
    this.rows.settle();
    this.recount();
  }

  delete(slice: StagedSlice): void {
    this.slices.delete(slice);
    this.recount();
  }

  /** Restores a slice from a checkpoint. Returns undefined if the slice already exists. */
  restore(slice: StagedSlice): KeyedRow<StagedSlice> | undefined {
    return this.slices.restore(slice);
  }

  finishRestore(): void {
    this.slices.finishRestore();
    this.recount();
  }

  private recount(): void {
    this.jobCount = 0;
    this.acceptedJobCount = 0;
    this.first = undefined;
    for (const slice of this.all()) {
      this.jobCount += slice.specs.length;
      if (slice.accepted !== undefined) this.acceptedJobCount += slice.specs.length;
      if (this.first === undefined || dueMs(slice) < dueMs(this.first)) this.first = slice;
    }
  }
}

function dueMs({ atMs, accepted }: StagedSlice): number {
  return accepted === undefined ? atMs + UNCLAIMED_SLICE_LIFETIME_MS : atMs;
}
