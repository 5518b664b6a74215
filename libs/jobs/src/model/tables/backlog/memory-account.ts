import type { JobEntry } from '../../storage/job-entry.js';
import { attemptsCharge, resultsCharge } from '../../storage/charges.js';
import { reportsCharge, runningCharge, staysOnHeap, textSurcharge } from './memory-charges.js';

/**
 * Estimates the memory of the state, for the coordinators' memory limits (ADR 0041). Nothing here is stored: a restore
 * adds up the charges again. The sums are kept at every feature level.
 */
export class MemoryAccount {
  /** The jobs that are packed while they wait, with their finished attempts. */
  packedBytes = 0;
  /** The jobs that stay on the heap, with their finished attempts and results, and the slices of large submissions. */
  objectBytes = 0;
  /** The part of the two sums above that came from workers: finished attempts and results. */
  reportBytes = 0;
  /** What the running attempts take in addition. */
  runningBytes = 0;
  scheduleBytes = 0;
  /** What was added to `packedBytes` since the last checkpoint. It differs between replicas. */
  unwrittenBytes = 0;

  /** Adds or takes back an unfinished job. `charge` is what the backlog's budget charges for the job. */
  countJob(job: JobEntry, charge: number, sign: 1 | -1, hasPlainTexts = false): void {
    const results = resultsCharge(job.parts?.keptUnits ?? 0);
    // A child job shares the texts of its parent, and a payload has no surcharge.
    const surcharge = job.part === undefined && !hasPlainTexts ? textSurcharge(job.specWithoutPackedPayload) : 0;
    this.place(job, sign * (charge - attemptsCharge(job) - results + surcharge));
    this.countResults(sign * results);
    this.countAttempts(job, sign);
  }

  countAttempts(job: JobEntry, sign: 1 | -1): void {
    if (job.attempts.length === 0 && job.journal === undefined) return;
    const bytes = sign * reportsCharge(job);
    this.place(job, bytes);
    this.reportBytes += bytes;
    this.runningBytes += sign * runningCharge(job);
  }

  /** Records that the results that a workflow keeps have grown, or shrunk if `bytes` is negative. */
  countResults(bytes: number): void {
    this.objectBytes += bytes;
    this.reportBytes += bytes;
  }

  private place(job: JobEntry, bytes: number): void {
    if (staysOnHeap(job)) {
      this.objectBytes += bytes;
      return;
    }
    this.packedBytes += bytes;
    if (bytes > 0) this.unwrittenBytes += bytes;
  }
}
