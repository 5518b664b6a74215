import type { Command, CommandEnvelope, CommandReply, JobEvent, JobRecord, JobsView } from '@synod/jobs';

/** A log entry that a replica has just applied. */
export interface ObservedEntry {
  readonly envelopes: readonly CommandEnvelope[];
  readonly replies: readonly CommandReply[];
  readonly events: readonly JobEvent[];
  readonly retired: readonly JobRecord[];
  /** The replica, before it applies anything else. */
  readonly view: JobsView;
}

export function acceptedCommands({ envelopes, replies }: ObservedEntry): readonly Command[] {
  return envelopes.filter((_, index) => replies[index]?.type !== 'refused').map(({ body }) => body);
}

/** Returns the record that a job of the entry's events has after the entry. */
export function recordOf({ view, retired }: ObservedEntry, jobId: string): JobRecord | undefined {
  return view.job(jobId) ?? retired.findLast((job) => job.jobId === jobId);
}
