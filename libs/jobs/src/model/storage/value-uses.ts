import { compareText } from '../../collections/compare.js';
import { joinValues, NO_VALUES, ownValuesOf } from '../records/values/named-values.js';
import type { ValueRef } from '../records/values/value-ref.js';
import type { JobEntry } from './job-entry.js';

/**
 * Collects the changes in how often each value is named, until the table of values takes them.
 *
 * No command handler has to report what a job names. Every change of a job reaches `JobRows`, which passes it on to
 * this class, and the job's values are then compared with those that were last counted for it.
 */
export class ValueUses {
  private readonly changedJobs = new Set<JobEntry>();
  private readonly changes = new Map<string, number>();

  jobChanged(job: JobEntry): void {
    this.changedJobs.add(job);
  }

  jobRemoved(job: JobEntry): void {
    this.changedJobs.delete(job);
    this.release(job.countedValues);
    job.countedValues = NO_VALUES;
  }

  /** Counts the values of something other than a job, until {@link release} is called with the same values. */
  retain(values: Iterable<Pick<ValueRef, 'sha256'>>): void {
    for (const { sha256 } of values) this.changes.set(sha256, (this.changes.get(sha256) ?? 0) + 1);
  }

  release(values: Iterable<Pick<ValueRef, 'sha256'>>): void {
    for (const { sha256 } of values) this.changes.set(sha256, (this.changes.get(sha256) ?? 0) - 1);
  }

  /** Returns the net change for each hash since the last call. The order is the same on all replicas. */
  takeChanges(): readonly (readonly [sha256: string, change: number])[] {
    for (const job of this.changedJobs) this.recount(job);
    this.changedJobs.clear();
    if (this.changes.size === 0) return [];
    const changes = [...this.changes].filter(([, change]) => change !== 0);
    this.changes.clear();
    return changes.sort(([left], [right]) => compareText(left, right));
  }

  /** A journal or a parent usually gains one value at its end, so the equal values at the start are skipped. */
  private recount(job: JobEntry): void {
    const before = job.countedValues;
    const after = heldValuesOf(job);
    if (before.length === 0 && after.length === 0) return;
    let equal = 0;
    while (equal < before.length && before[equal]?.sha256 === after[equal]?.sha256) equal += 1;
    this.release(before.slice(equal));
    this.retain(after.slice(equal));
    job.countedValues = after;
  }
}

/** Returns the values that stay because of this job, which is the case while it is unfinished or a dead letter. */
export function heldValuesOf(job: JobEntry): readonly ValueRef[] {
  return job.state === 'succeeded' || job.state === 'cancelled' ? NO_VALUES : namedValuesOf(job);
}

/** Like `valuesOfJob`, but it builds no record and decodes no packed payload. */
export function namedValuesOf(job: JobEntry): readonly ValueRef[] {
  return joinValues(ownValuesOf(job.specWithoutPackedPayload, job), job.parts?.notedValues ?? NO_VALUES);
}
