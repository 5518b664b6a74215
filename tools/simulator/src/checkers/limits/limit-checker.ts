import { isDeepStrictEqual } from 'node:util';
import type { CommandReply, JobEvent, RateLimit } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import { KeyRateChecker } from '../../scheduler/sharing/key-rate-checker.js';
import type { CountEvent, LearnedEntry } from '../../scheduler/workload.js';
import { allowancesOf, isPaused, limitsAfter, limitsAfterTimeReset, rateIn } from './limit-rules.js';
import type { Allowance, LimitedJob, Limits } from './limit-rules.js';

/** A prefetched attempt that is given back has no event of its own. Its job becomes ready or finishes. */
const ENDS_OF_ATTEMPTS: ReadonlySet<JobEvent['type']> = new Set(['attemptFinished', 'jobReady', 'jobFinished']);

/** A log entry, or a part of one. */
export type LimitedEntry = Pick<
  LearnedEntry,
  'envelopes' | 'isNew' | 'replies' | 'events' | 'eventQueues' | 'earliestMs' | 'timeMs' | 'reigns'
>;

/** The starts that count against one rate, since that rate last changed. */
interface RatedStarts {
  readonly allowance: Allowance;
  readonly checker: KeyRateChecker;
}

/**
 * Checks that no job is assigned beyond the counts or rates of a named limit, or during one of its pauses. It reads only
 * the log, and shares no code with the state machine.
 */
export class LimitChecker {
  limits: Limits = {};
  /** The jobs that have an active attempt, by id. */
  readonly running = new Map<string, LimitedJob>();
  private readonly ratedStarts = new Map<string, RatedStarts>();
  private timeMs = 0;

  constructor(
    private readonly limitKeyOf: (jobId: string) => string | undefined,
    private readonly event: CountEvent,
  ) {}

  learn(entry: LimitedEntry): void {
    const versions = this.followCommands(entry);
    for (const [id, { allowance }] of this.ratedStarts) {
      if (!keepsRate(allowance, versions)) this.ratedStarts.delete(id);
    }
    for (const [index, event] of entry.events.entries()) {
      if ('jobId' in event && ENDS_OF_ATTEMPTS.has(event.type)) this.running.delete(event.jobId);
      if (event.type !== 'attemptAssigned') continue;
      const job = { queue: entry.eventQueues?.[index] as string, limitKey: this.limitKeyOf(event.jobId) };
      this.checkStart(event.jobId, job, versions, entry);
      // A prefetched task of an array can be given back without any event, so such a child job is not counted.
      if (!event.prefetched || event.part === undefined) this.running.set(event.jobId, job);
      this.checkRates(job, versions, entry);
    }
  }

  /** Returns the running jobs that count against an allowance. */
  holdersOf({ queues, limitKey }: Allowance): LimitedJob[] {
    return [...this.running.values()].filter(
      (job) => queues.includes(job.queue) && (limitKey === undefined || job.limitKey === limitKey),
    );
  }

  /** Returns every version of the limits during the entry. Events don't say which command they followed. */
  private followCommands({ envelopes, replies, isNew, timeMs }: LimitedEntry): Limits[] {
    if (timeMs < this.timeMs) {
      this.limits = limitsAfterTimeReset(this.limits, this.timeMs - timeMs);
      this.ratedStarts.clear();
    }
    const versions = [this.limits];
    for (const [index, { body, stampMs }] of envelopes.entries()) {
      // The time of a cluster on hold stands still.
      this.timeMs = Math.min(Math.max(this.timeMs, stampMs), timeMs);
      const reply = replies[index] as CommandReply;
      if (!isNew[index] || !isChange(reply)) continue;
      this.limits = limitsAfter(this.limits, body, reply, this.timeMs);
      versions.push(this.limits);
    }
    this.timeMs = timeMs;
    return versions;
  }

  private checkStart(jobId: string, job: LimitedJob, versions: readonly Limits[], { timeMs }: LimitedEntry): void {
    const candidates = versions.map((limits) => allowancesOf(limits, job));
    const detail = `${jobId} ${JSON.stringify(job)} at ${timeMs} under ${JSON.stringify(candidates)}`;
    const unpaused = candidates.filter((allowances) => !allowances.some(({ pause }) => isPaused(pause, timeMs)));
    expectThat(unpaused.length > 0, 'no job starts during a pause of a named limit or of its key', detail);
    const hasRoom = (allowance: Allowance) => this.holdersOf(allowance).length < allowance.maxRunning;
    const allowances = unpaused.find((candidate) => candidate.every(hasRoom));
    expectThat(allowances !== undefined, 'no job starts beyond a count of a named limit', detail);
    for (const allowance of allowances) {
      const holders = this.holdersOf(allowance);
      if (holders.length + 1 < allowance.maxRunning || holders.every(({ queue }) => queue === job.queue)) continue;
      this.event(allowance.limitKey === undefined ? 'limitFilledAcrossQueues' : 'keyFilledAcrossQueues');
    }
  }

  /** Leaves out the rates that may not have applied to the job, because the entry has changed them. */
  private checkRates(job: LimitedJob, versions: readonly Limits[], entry: LimitedEntry): void {
    for (const allowance of allowancesOf(this.limits, job)) {
      const { id, name, rate } = allowance;
      const isMember = versions.every((limits) => limits[name]?.settings.queues.includes(job.queue));
      if (rate === undefined || !isMember || !keepsRate(allowance, versions)) continue;
      const checker = this.ratedStarts.get(id)?.checker ?? new KeyRateChecker(name, asBucket(rate), this.event);
      this.ratedStarts.set(id, { allowance, checker });
      checker.started(id, entry);
    }
  }
}

function isChange(reply: CommandReply): boolean {
  return reply.type === 'queueChanged' || (reply.type === 'definitionApplied' && reply.change !== 'unchanged');
}

function keepsRate({ name, limitKey, rate }: Allowance, versions: readonly Limits[]): boolean {
  return versions.every((limits) => isDeepStrictEqual(rateIn(limits, name, limitKey), rate));
}

/** A fixed window may use all of its tokens at its end, and the next window all of its own at its start. */
function asBucket(rate: RateLimit): RateLimit {
  return rate.fixedWindow ? { tokens: rate.burst, perMs: rate.perMs, burst: 2 * rate.burst } : rate;
}
