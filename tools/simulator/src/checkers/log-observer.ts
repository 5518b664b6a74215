import { DEFAULT_JOBS_OPTIONS } from '@synod/jobs';
import type {
  CommandEnvelope,
  CommandReply,
  JobEvent,
  JobId,
  JobRecord,
  JobsOptions,
  JobsView,
  MeasuredEntry,
} from '@synod/jobs';
import type { CountEvent } from '../common/counts.js';
import { allCheckers } from './all-checkers.js';
import type { Models } from './all-checkers.js';
import type { LogChecker } from './log-checker.js';
import { recordOf } from './observed-entry.js';
import type { JobChange, ObservedCommand, ObservedEntry } from './observed-entry.js';

/** What the replica and the simulation add to an entry. */
type Surroundings = Pick<ObservedEntry, 'view' | 'nowMs' | 'reigns'>;

/** The events that one command has caused. The command is undefined if it was a repeat, or for the entry's last events. */
interface Segment {
  readonly command: ObservedCommand | undefined;
  readonly events: readonly JobEvent[];
  readonly timeMs: number;
}

/** Shows the entries of one log to all checkers. */
export class LogObserver {
  readonly models: Models;
  private readonly checkers: LogChecker[];
  private readonly seenOrigins = new Set<string>();
  /** The latest records of handler jobs, and of all jobs that have left the state. */
  private readonly records = new Map<JobId, JobRecord>();
  private timeMs = 0;
  private featureLevel = 0;

  constructor(
    options: Partial<JobsOptions>,
    private readonly count: CountEvent,
  ) {
    const { list, ...models } = allCheckers({ ...DEFAULT_JOBS_OPTIONS, ...options }, count);
    this.models = models;
    this.checkers = list;
  }

  /** Adds checkers that only this log has. They run after the others. */
  add(...checkers: readonly LogChecker[]): void {
    this.checkers.push(...checkers);
  }

  /** Call this once for each entry, in order. Throws a `Violation`. */
  observe(envelopes: readonly CommandEnvelope[], measured: MeasuredEntry, surroundings: Surroundings): ObservedEntry {
    const segments = this.segmentsOf(envelopes, measured);
    const entry = this.describe(segments, measured, surroundings);
    for (const { command, events, timeMs } of segments) {
      if (command !== undefined) for (const checker of this.checkers) checker.learnCommand?.(command, entry);
      const moment = { entry, command, timeMs };
      for (const event of events) for (const checker of this.checkers) checker.learnEvent?.(event, moment);
    }
    for (const checker of this.checkers) checker.learn?.(entry);
    this.featureLevel = entry.view.featureLevel;
    return entry;
  }

  /** Call this after a restore or a recovery, which changes jobs without a log entry. */
  beginNewGroup(view: JobsView): void {
    for (const [jobId, record] of this.records) this.records.set(jobId, view.job(jobId) ?? record);
    for (const checker of this.checkers) checker.beginNewGroup?.();
  }

  private segmentsOf(envelopes: readonly CommandEnvelope[], { applied, commandEnds }: MeasuredEntry): Segment[] {
    const segments = commandEnds.map(({ timeMs, eventCount }, index) => {
      const envelope = envelopes[index] as CommandEnvelope;
      const reply = applied.replies[index] as CommandReply;
      const events = applied.events.slice(commandEnds[index - 1]?.eventCount ?? 0, eventCount);
      const rewoundMs = Math.max(0, this.timeMs - timeMs);
      this.timeMs = timeMs;
      const command = this.isRepeat(envelope) ? undefined : { ...envelope, reply, events, timeMs, rewoundMs };
      return { command, events, timeMs };
    });
    const lastEvents = applied.events.slice(commandEnds.at(-1)?.eventCount ?? 0);
    return [...segments, { command: undefined, events: lastEvents, timeMs: applied.timeMs }];
  }

  /** A coordinator sends its unanswered commands again after a change of leader. */
  private isRepeat({ origin: { nodeId, incarnation, sequence } }: CommandEnvelope): boolean {
    const origin = `${nodeId} ${incarnation} ${sequence}`;
    const isRepeat = this.seenOrigins.has(origin);
    if (isRepeat) this.count('repeatedCommandAppliedOnce');
    this.seenOrigins.add(origin);
    return isRepeat;
  }

  private describe(segments: readonly Segment[], measured: MeasuredEntry, surroundings: Surroundings): ObservedEntry {
    const { applied, jobIds } = measured;
    const { view } = surroundings;
    const commands = segments.flatMap(({ command }) => command ?? []);
    const handlerJobs = [...jobIds].flatMap((jobId) => this.changeOfHandlerJob(jobId, measured, view) ?? []);
    for (const job of applied.retired) this.records.set(job.jobId, job);
    for (const { after } of handlerJobs) this.records.set(after.jobId, after);
    return {
      ...applied,
      ...surroundings,
      commands,
      accepted: commands.filter(({ reply }) => reply.type !== 'refused'),
      earliestMs: segments[0]?.timeMs ?? applied.timeMs,
      levelBefore: this.featureLevel,
      usedJobIds: jobIds,
      handlerJobs,
      findJob: (jobId) => view.job(jobId) ?? this.records.get(jobId),
      specOf: (jobId) => this.models.jobs.specOf(jobId),
    };
  }

  private changeOfHandlerJob(jobId: JobId, { applied }: MeasuredEntry, view: JobsView): JobChange | undefined {
    const after = recordOf({ view, retired: applied.retired }, jobId);
    const before = this.records.get(jobId);
    if (after?.spec.task.kind !== 'handler') {
      // A duplicate can replace a handler's job with another kind of job, and back.
      if (before !== undefined && after !== undefined) this.records.set(jobId, after);
      return undefined;
    }
    const has = (type: 'jobReopened' | 'jobChanged') =>
      applied.events.some((event) => event.type === type && event.jobId === jobId);
    const wasRetried = has('jobReopened') || (has('jobChanged') && before?.journal?.scope !== after.journal?.scope);
    return { before, after, wasRetried };
  }
}
