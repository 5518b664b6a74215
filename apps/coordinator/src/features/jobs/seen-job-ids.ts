import type { JobId } from '@synod/jobs';

interface Batch {
  readonly oldest: JobId;
  /** The ids, separated by commas. */
  readonly ids: Buffer;
}

/** The ids that a newest-first scan has found. Ten million ids in a `Set` would take most of a gigabyte of heap. */
export class SeenJobIds {
  private readonly batches: Batch[] = [];

  /** Adds ids that are sorted newest first, and are older than all ids added before. */
  add(jobIds: readonly JobId[]): void {
    const oldest = jobIds.at(-1);
    if (oldest !== undefined) this.batches.push({ oldest, ids: Buffer.from(jobIds.join()) });
  }

  has(jobId: JobId): boolean {
    let low = 0;
    let high = this.batches.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.batches[middle] as Batch).oldest > jobId) low = middle + 1;
      else high = middle;
    }
    return this.batches[low]?.ids.includes(jobId) ?? false;
  }
}
