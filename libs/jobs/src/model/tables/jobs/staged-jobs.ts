import type { BacklogAccount } from '../backlog/backlog-account.js';
import { specsCharge } from '../../storage/charges.js';
import type { BundleTable } from '../bundle-table.js';
import { jobSource, jobSpec } from '../../records/jobs/job.js';
import { count, optional, text } from '../../../record-declarations/cells.js';
import { hashedOnce, list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { KeyedRows, keyedRowKind } from '../../rows/keyed-rows.js';
import type { KeyedRow } from '../../rows/keyed-rows.js';
import type { RowKind, RowTable } from '../../rows/rows.js';
import { valuesOf } from '../../records/values/named-values.js';
import type { ValueUses } from '../../storage/value-uses.js';

const acceptance = record({
  /**
   * The log slot of the command that accepted the submission. This slot and `firstIndex` form the id of the first job
   * in this batch of job specs.
   */
  slot: count,
  firstIndex: count,
  principal: text,
  source: optional(jobSource),
});

const stagedSlice = record({
  order: count,
  stagingId: text,
  specs: hashedOnce(list(jobSpec)),
  /**
   * When this batch of job specs was uploaded. It is overwritten with the current time when the whole submission is
   * accepted.
   */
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
 * How long an uploaded batch of job specs waits for the `submitJobs` command that completes its submission. After that,
 * the batch is dropped. A coordinator gives up on a submission much sooner, so no live submission is affected. Changing
 * this value needs a new feature level.
 */
export const UNCLAIMED_SLICE_LIFETIME_MS = 60_000;

/**
 * Holds the parts of large submissions. A large submission is uploaded in batches of job specs, called slices, and a
 * final `submitJobs` command then accepts it. Each slice stays here until its jobs are created. If that command never
 * comes, the slice is dropped.
 */
export class StagedJobs {
  /** The number of job specs in all uploaded batches. */
  jobCount = 0;
  /** The number of job specs that belong to accepted submissions and are still waiting to become jobs. */
  acceptedJobCount = 0;
  /** The uploaded batch of job specs that is due next, either to become jobs or to expire. */
  private first: StagedSlice | undefined = undefined;
  /** `acceptedJobCount` by queue. It is computed on demand, because only queues with a cap need it. */
  private acceptedByQueue: Map<string, number> | undefined = undefined;
  private readonly slices: KeyedRows<number, StagedSlice>;

  constructor(
    private readonly rows: RowTable<KeyedRow<StagedSlice>>,
    private readonly bundles: BundleTable,
    private readonly valueUses: ValueUses,
    private readonly backlog: BacklogAccount,
  ) {
    this.slices = new KeyedRows(rows, ({ order }) => order);
  }

  get nextDueMs(): number | undefined {
    return this.first && dueMs(this.first);
  }

  /**
   * Returns the next uploaded batch of job specs that is due by `timeMs`. If the batch's submission was accepted, the
   * caller creates the jobs. Otherwise the batch has expired, and the caller drops it.
   */
  firstDue(timeMs: number): StagedSlice | undefined {
    return this.first !== undefined && dueMs(this.first) <= timeMs ? this.first : undefined;
  }

  /** Returns all batches of job specs, in the order in which they were uploaded. */
  all(): readonly StagedSlice[] {
    return this.slices.all();
  }

  /** The part of `acceptedJobCount` that belongs to this queue. */
  acceptedJobCountOf(queue: string): number {
    this.acceptedByQueue ??= countAcceptedByQueue(this.all());
    return this.acceptedByQueue.get(queue) ?? 0;
  }

  unclaimed(stagingId: string): readonly StagedSlice[] {
    return this.all().filter((slice) => slice.stagingId === stagingId && slice.accepted === undefined);
  }

  /**
   * True if the job with this id belongs to an accepted large submission but has not been created yet. `slot` and
   * `index` are the parts of the job's id.
   */
  awaits(slot: number, index: number): boolean {
    return this.all().some(
      ({ accepted, specs }) =>
        accepted?.slot === slot && index >= accepted.firstIndex && index < accepted.firstIndex + specs.length,
    );
  }

  /**
   * Stores a batch of job specs, when it is uploaded and again when its submission is accepted. The batch is added to
   * the hash of the replicated state right away. Otherwise one later log entry would have to hash all batches, which is
   * slow.
   */
  set(slice: StagedSlice): void {
    if (this.slices.get(slice.order) === undefined) {
      this.retain(slice);
      this.valueUses.retain(slice.specs.flatMap(valuesOf));
    }
    this.backlog.adjust(chargeOf(slice));
    this.slices.set(slice);
    this.rows.settle();
    this.recount();
  }

  /** Moves the batches that were uploaded or accepted after `timeMs` back to that time. */
  rewindTo(timeMs: number): void {
    for (const slice of this.all()) if (slice.atMs > timeMs) this.slices.set({ ...slice, atMs: timeMs });
    this.recount();
  }

  delete(slice: StagedSlice): void {
    for (const spec of slice.specs) this.bundles.release(spec);
    this.valueUses.release(slice.specs.flatMap(valuesOf));
    this.backlog.memory.objectBytes -= specsCharge(slice.specs);
    this.backlog.adjust(-chargeOf(slice));
    this.slices.delete(slice);
    this.recount();
  }

  /** Restores an uploaded batch of job specs from a checkpoint. Returns undefined if the batch already exists. */
  restore(slice: StagedSlice): KeyedRow<StagedSlice> | undefined {
    this.retain(slice);
    this.backlog.adjust(chargeOf(slice));
    return this.slices.restore(slice);
  }

  finishRestore(): void {
    this.slices.finishRestore();
    this.recount();
  }

  private retain({ specs }: StagedSlice): void {
    for (const spec of specs) this.bundles.retain(spec);
    this.backlog.memory.objectBytes += specsCharge(specs);
  }

  private recount(): void {
    this.jobCount = 0;
    this.acceptedJobCount = 0;
    this.acceptedByQueue = undefined;
    this.first = undefined;
    for (const slice of this.all()) {
      this.jobCount += slice.specs.length;
      if (slice.accepted !== undefined) this.acceptedJobCount += slice.specs.length;
      if (this.first === undefined || dueMs(slice) < dueMs(this.first)) this.first = slice;
    }
  }
}

function countAcceptedByQueue(slices: readonly StagedSlice[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { accepted, specs } of slices) {
    if (accepted === undefined) continue;
    for (const { queue } of specs) counts.set(queue, (counts.get(queue) ?? 0) + 1);
  }
  return counts;
}

/** A slice counts against the backlog's budget once its submission is accepted. */
function chargeOf({ accepted, specs }: StagedSlice): number {
  return accepted === undefined ? 0 : specsCharge(specs);
}

function dueMs({ atMs, accepted }: StagedSlice): number {
  return accepted === undefined ? atMs + UNCLAIMED_SLICE_LIFETIME_MS : atMs;
}
