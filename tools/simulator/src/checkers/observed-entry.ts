import type {
  AppliedEntry,
  CommandEnvelope,
  CommandReply,
  JobEvent,
  JobId,
  JobRecord,
  JobSpec,
  JobsView,
} from '@synod/jobs';

/** A command of the log, with its reply and the events that it has caused. */
export interface ObservedCommand extends CommandEnvelope {
  readonly reply: CommandReply;
  readonly events: readonly JobEvent[];
  /** The cluster's time when the command was applied. */
  readonly timeMs: number;
  /** How far the command has set the cluster's time back. It is 0 unless the command is a reset of the time. */
  readonly rewoundMs: number;
}

/** A log entry that a replica has just applied. */
export interface ObservedEntry extends AppliedEntry {
  /** The entry's commands, without those that the log has had before, which change nothing. */
  readonly commands: readonly ObservedCommand[];
  /** Those of the commands that were not refused. */
  readonly accepted: readonly ObservedCommand[];
  /** The cluster's time at the entry's first command. `timeMs` is the time at its last. */
  readonly earliestMs: number;
  readonly levelBefore: number;
  /** The replica, before it applies anything else. */
  readonly view: JobsView;
  /** Every job that the replica has read, created or changed for the entry. */
  readonly usedJobIds: ReadonlySet<JobId>;
  /** What the entry has done to the handler jobs among those. */
  readonly handlerJobs: readonly JobChange[];
  /** Returns a job's latest record, even if the job has left the state. */
  readonly findJob: (jobId: JobId) => JobRecord | undefined;
  /** Returns a job's spec. It throws if the job was deleted before any record showed its spec. */
  readonly specOf: (jobId: JobId) => JobSpec;
  /** The simulation's own time, which neither jumps nor stands still as the cluster's time can. */
  readonly nowMs: number;
  /** The number of leaders that have served so far. The fuzzer has none. */
  readonly reigns: number;
}

/** What an entry has done to a job. */
export interface JobChange {
  /** Undefined if the entry has created the job. */
  readonly before: JobRecord | undefined;
  readonly after: JobRecord;
  /** True if the entry has retried the finished job, or has emptied the job's journal for a corrected payload. */
  readonly wasRetried: boolean;
}

/** Where in the log an event has happened. */
export interface Moment {
  readonly entry: ObservedEntry;
  /** Undefined for a job that is assigned on submission, which happens after the entry's last command. */
  readonly command: ObservedCommand | undefined;
  readonly timeMs: number;
}

export type EventOf<Type extends JobEvent['type']> = Extract<JobEvent, { type: Type }>;

/** Returns the record that a job of the entry's events has after the entry. */
export function recordOf({ view, retired }: Pick<ObservedEntry, 'view' | 'retired'>, jobId: JobId) {
  return view.job(jobId) ?? retired.findLast((job) => job.jobId === jobId);
}

/** Whether a reply says that a signal was new and has been taken. */
export function isAcceptedSignal(reply: CommandReply): boolean {
  return reply.type === 'jobSignalled' && (reply.outcome === 'delivered' || reply.outcome === 'kept');
}
