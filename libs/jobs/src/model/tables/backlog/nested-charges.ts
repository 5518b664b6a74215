import type { JobId } from '../../records/jobs/job.js';
import { definitionCharge } from '../../storage/charges.js';
import type { JobEntry } from '../../storage/job-entry.js';

/** What the definitions of the unfinished jobs inside nested workflows take from the backlog, in all and by run. */
export class NestedCharges {
  bytes = 0;
  private readonly bytesByRun = new Map<JobId, number>();

  /** `runId` is the id of an outermost workflow. */
  bytesOf(runId: JobId): number {
    return this.bytesByRun.get(runId) ?? 0;
  }

  count(job: JobEntry, sign: 1 | -1): void {
    const runId = job.part?.outerIds?.at(-1);
    if (runId === undefined) return;
    const change = sign * definitionCharge(job);
    const bytesOfRun = this.bytesOf(runId) + change;
    this.bytes += change;
    if (bytesOfRun === 0) this.bytesByRun.delete(runId);
    else this.bytesByRun.set(runId, bytesOfRun);
  }
}
