import { deletionRecord, isCoveredBy, purgeProgress } from '../records/jobs/deletion.js';
import type { Deletion, JobWithParent, PurgeProgress } from '../records/jobs/deletion.js';
import type { JobId } from '../records/jobs/job.js';
import { compareText } from '../../collections/compare.js';
import { KeyedRow, keyedRowKind } from '../rows/keyed-rows.js';
import type { RowKind, RowTable } from '../rows/rows.js';

export const DELETION_ROWS: RowKind<KeyedRow<Deletion>, Deletion> = {
  ...keyedRowKind('dj', deletionRecord),
  rowsPerPage: 128,
};
export const PURGE_ROWS = keyedRowKind('dp', purgeProgress);

const NO_PROGRESS: PurgeProgress = { forgottenThroughOrder: 0, members: [] };

/** The recent deletions of jobs. A deletion is forgotten some time after every member has purged it. */
export interface DeletionsView {
  /** How many job ids the deletions name. */
  readonly size: number;
  /** The `order` of the newest deletion, even if that is forgotten. 0 if no job was ever deleted. */
  readonly lastOrder: number;
  readonly forgottenThroughOrder: number;
  /** Whether a deletion names this job. Most child jobs are not named: use `covers` if the job's parent is known. */
  has(jobId: JobId): boolean;
  /** Whether the job or its parent is deleted. */
  covers(job: JobWithParent): boolean;
  /** Returns up to `limit` deletions that follow the one with this `order`, oldest first. */
  after(order: number, limit?: number): readonly Deletion[];
  /** The `order` through which the member has confirmed its purges. */
  purgedThroughOrder(memberId: string): number;
}

export class DeletionTable implements DeletionsView {
  /** Oldest first. */
  private readonly deletions: KeyedRow<Deletion>[] = [];
  /** For each deleted job, the `order` of the newest deletion that names it. */
  private readonly orders = new Map<JobId, number>();
  private progressRow: KeyedRow<PurgeProgress> | undefined = undefined;

  constructor(
    private readonly rows: RowTable<KeyedRow<Deletion>>,
    private readonly progressRows: RowTable<KeyedRow<PurgeProgress>>,
  ) {}

  get size(): number {
    return this.orders.size;
  }

  get lastOrder(): number {
    return this.deletions.at(-1)?.value.order ?? this.forgottenThroughOrder;
  }

  get forgottenThroughOrder(): number {
    return this.progress.forgottenThroughOrder;
  }

  private get progress(): PurgeProgress {
    return this.progressRow?.value ?? NO_PROGRESS;
  }

  has(jobId: JobId): boolean {
    return this.orders.has(jobId);
  }

  covers(job: JobWithParent): boolean {
    return this.orders.size > 0 && isCoveredBy(this.orders, job);
  }

  after(order: number, limit = Infinity): readonly Deletion[] {
    const first = this.countThrough(order);
    return this.deletions.slice(first, first + limit).map(({ value }) => value);
  }

  purgedThroughOrder(memberId: string): number {
    const { members, forgottenThroughOrder } = this.progress;
    return members.find((member) => member.memberId === memberId)?.throughOrder ?? forgottenThroughOrder;
  }

  add(deletion: Deletion): void {
    this.rows.add(this.restore(deletion));
  }

  confirm(memberId: string, wantedOrder: number): void {
    const throughOrder = Math.min(wantedOrder, this.lastOrder);
    if (throughOrder <= this.purgedThroughOrder(memberId)) return;
    const others = this.progress.members.filter((member) => member.memberId !== memberId);
    const members = [...others, { memberId, throughOrder }];
    members.sort((left, right) => compareText(left.memberId, right.memberId));
    this.setProgress({ ...this.progress, members });
  }

  forget(throughOrder: number): void {
    const forgotten = this.deletions.splice(0, this.countThrough(throughOrder));
    const forgottenThroughOrder = forgotten.at(-1)?.value.order;
    if (forgottenThroughOrder === undefined) return;
    for (const row of forgotten) {
      this.rows.remove(row);
      for (const { jobId } of row.value.jobs) if (this.orders.get(jobId) === row.value.order) this.orders.delete(jobId);
    }
    const members = this.progress.members.filter((member) => member.throughOrder > forgottenThroughOrder);
    this.setProgress({ forgottenThroughOrder, members });
  }

  /** Indexes a deletion from a checkpoint. Call `finishRestore` after the last one. */
  restore(deletion: Deletion): KeyedRow<Deletion> {
    const row = new KeyedRow(deletion);
    this.deletions.push(row);
    for (const { jobId } of deletion.jobs)
      this.orders.set(jobId, Math.max(deletion.order, this.orders.get(jobId) ?? 0));
    return row;
  }

  /** Returns undefined if the progress was already restored. */
  restoreProgress(progress: PurgeProgress): KeyedRow<PurgeProgress> | undefined {
    if (this.progressRow !== undefined) return undefined;
    this.progressRow = new KeyedRow(progress);
    return this.progressRow;
  }

  finishRestore(): void {
    this.deletions.sort((left, right) => left.value.order - right.value.order);
  }

  private setProgress(progress: PurgeProgress): void {
    if (this.progressRow !== undefined) this.progressRows.remove(this.progressRow);
    this.progressRow = new KeyedRow(progress);
    this.progressRows.add(this.progressRow);
  }

  /** Counts the deletions whose `order` is at most the given one. */
  private countThrough(order: number): number {
    let low = 0;
    let high = this.deletions.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.deletions[middle] as KeyedRow<Deletion>).value.order <= order) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
