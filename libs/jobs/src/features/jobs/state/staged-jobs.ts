import { jobSource, jobSpec } from '../job.js';
import { count, optional, text } from '../../../record-declarations/cells.js';
import { hashedOnce, list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { KeyedRows, keyedRowKind } from '../../../checkpoints/keyed-rows.js';
import type { KeyedRow } from '../../../checkpoints/keyed-rows.js';
import type { RowKind, RowTable } from '../../../checkpoints/rows.js';

const acceptance = record({
  /** The id of the slice's first job. */
  slot: count,
  firstIndex: count,
  principal: text,
  source: optional(jobSource),
});

const stagedSlice = record({
  order: count,
  stagingId: text,
  specs: hashedOnce(list(jobSpec)),
  /** When it was staged; once it is accepted, when that was. */
  atMs: count,
  accepted: optional(acceptance),
});
/** Some of the jobs of a large submission, before they are made. */
export type StagedSlice = ValueOf<typeof stagedSlice>;

export const STAGED_ROWS: RowKind<KeyedRow<StagedSlice>, StagedSlice> = {
  ...keyedRowKind('p', stagedSlice),
  rowsPerPage: 1,
};

/** A slice that no submission has claimed by then is dropped. A coordinator gives up much earlier. A change needs a feature level. */
export const UNCLAIMED_SLICE_LIFETIME_MS = 60_000;

/** The slices of large submissions: those that wait for their `submitJobs`, and those that it accepted and that are no jobs yet. */
export class StagedJobs {
  /** Jobs in all slices. */
  jobCount = 0;
  /** Of those, the accepted ones. */
  acceptedJobCount = 0;
  /** The slice that is to be made or dropped next. */
  private first: StagedSlice | undefined = undefined;
  private readonly slices: KeyedRows<number, StagedSlice>;

  constructor(private readonly rows: RowTable<KeyedRow<StagedSlice>>) {
    this.slices = new KeyedRows(rows, ({ order }) => order);
  }

  get nextDueMs(): number | undefined {
    return this.first && dueMs(this.first);
  }

  /** The slice whose time has come: to be made if it is accepted, else to be dropped. */
  firstDue(timeMs: number): StagedSlice | undefined {
    return this.first !== undefined && dueMs(this.first) <= timeMs ? this.first : undefined;
  }

  /** In the order in which they were staged. */
  all(): readonly StagedSlice[] {
    return this.slices.all();
  }

  unclaimed(stagingId: string): readonly StagedSlice[] {
    return this.all().filter((slice) => slice.stagingId === stagingId && slice.accepted === undefined);
  }

  /** Whether the job with this id is accepted and not yet made. */
  awaits(slot: number, index: number): boolean {
    return this.all().some(
      ({ accepted, specs }) =>
        accepted?.slot === slot && index >= accepted.firstIndex && index < accepted.firstIndex + specs.length,
    );
  }

  /** A new slice, or one that is accepted now. Its specs are hashed here, so that no later entry has to do it for all slices at once. */
  set(slice: StagedSlice): void {
    this.slices.set(slice);
    this.rows.settle();
    this.recount();
  }

  delete(slice: StagedSlice): void {
    this.slices.delete(slice);
    this.recount();
  }

  /** A row of a checkpoint; undefined when it is there already. */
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
