import type { JobId } from '../../records/jobs/job.js';
import { definitionCharge } from '../../storage/charges.js';
import type { JobEntry } from '../../storage/job-entry.js';

/**
 * What the definitions of unfinished child jobs take from the backlog, in all and by fan-out. The tasks of an array or of
 * a step are one fan-out, and so are all jobs inside the nested workflows of one run.
 */
export class FanOutCharges {
  bytes = 0;
  private readonly bytesByOwner = new Map<JobId, number>();

  /** `ownerId` is the id of the array or the step, or for nested workflows that of the outermost workflow. */
  bytesOf(ownerId: JobId): number {
    return this.bytesByOwner.get(ownerId) ?? 0;
  }

  count(job: JobEntry, sign: 1 | -1): void {
    const { part } = job;
    if (part === undefined) return;
    const change = sign * definitionCharge(job);
    if (change === 0) return;
    const ownerId = part.outerIds?.at(-1) ?? part.parent;
    const bytesOfOwner = this.bytesOf(ownerId) + change;
    this.bytes += change;
    if (bytesOfOwner === 0) this.bytesByOwner.delete(ownerId);
    else this.bytesByOwner.set(ownerId, bytesOfOwner);
  }
}
