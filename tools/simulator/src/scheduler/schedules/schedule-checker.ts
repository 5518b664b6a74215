import { firingTimeMs, letsRunsOverlap, ON_TIME_MS } from '@synod/jobs';
import type {
  AppliedEntry,
  CommandEnvelope,
  FiringDecision,
  JobEvent,
  JobSpec,
  OverlapPolicy,
  ScheduleSpec,
} from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import { intervalOf } from './schedules.js';

/** A schedule's state, reconstructed from the log's events. */
interface KnownSchedule {
  spec: ScheduleSpec;
  paused: boolean;
  /**
   * The time up to which the checker has accounted for all of the schedule's due times. Each was run, skipped or
   * missed, or fell in a period in which the schedule was paused.
   */
  throughMs: number;
}

/** One version of a schedule's spec, with the state machine's time at which that version took effect. */
interface Definition {
  readonly spec: ScheduleSpec;
  readonly atMs: number;
}

/** A job that a schedule created. */
interface FiredJob {
  readonly scheduleId: string;
  readonly overlap: OverlapPolicy;
  readonly spec: JobSpec;
  readonly waits: boolean;
}

/**
 * Checks schedules by recomputing their times independently. From a schedule's creation on, each scheduled time must
 * get exactly one decision (run, skip or miss), and the decision must follow the schedule's policies. Jobs that may not
 * overlap must be active one at a time.
 */
export class ScheduleChecker {
  /** How many scheduled times have been run, skipped or missed. */
  decided = 0;
  private timeMs = 0;
  private readonly schedules = new Map<string, KnownSchedule>();
  private readonly jobs = new Map<string, FiredJob>();
  /** These runs follow the schedule's current policy, not that of their firing. `TurnChecker` checks them. */
  private readonly makeUpRuns = new Set<string>();
  private readonly active = new Map<string, Set<string>>();

  constructor(private readonly event: (name: string) => void) {}

  /**
   * Checks one log entry, the first time that any replica applies it. `isNew` has a flag for each command in the entry,
   * which is false if the command is a duplicate of an earlier one. Returns the specs of the jobs that schedules
   * created in this entry.
   */
  learn(
    { events, replies }: AppliedEntry,
    envelopes: readonly CommandEnvelope[],
    isNew: readonly boolean[],
  ): ReadonlyMap<string, JobSpec> {
    const definitions: Definition[] = [];
    const startedByHand = new Set<string>();
    envelopes.forEach(({ body, stampMs }, index) => {
      // Update the time for each command, because the commands in one log entry have separate timestamps.
      this.timeMs = Math.max(this.timeMs, stampMs);
      const reply = replies[index];
      if (body.type === 'retryJob' && reply?.type === 'jobChanged') startedByHand.add(body.jobId);
      if (body.type !== 'setSchedule' || reply?.type !== 'scheduleChanged' || isNew[index] !== true) return;
      if (reply.change !== 'unchanged') definitions.push({ spec: body.spec, atMs: this.timeMs });
    });
    const fired = new Map<string, JobSpec>();
    for (const event of events) {
      if (event.type === 'scheduleChanged') this.changed(event, definitions);
      if (event.type !== 'scheduleDecided') continue;
      const spec = this.decide(event.scheduleId, event.decision);
      if (event.decision.jobId !== undefined) fired.set(event.decision.jobId, spec.job);
    }
    for (const event of events) this.followJob(event, startedByHand);
    return fired;
  }

  private changed(event: Extract<JobEvent, { type: 'scheduleChanged' }>, definitions: Definition[]): void {
    const { scheduleId, change } = event;
    const known = this.schedules.get(scheduleId);
    if (change === 'deleted') {
      this.schedules.delete(scheduleId);
      return;
    }
    if (change === 'created' || change === 'updated') {
      const definition = definitions.shift();
      if (definition === undefined) throw new Violation('a schedule changes because somebody asked', scheduleId);
      const { spec, atMs } = definition;
      if (known === undefined) this.schedules.set(scheduleId, { spec, paused: false, throughMs: atMs });
      else known.spec = spec;
      if (change === 'updated') this.event('scheduleRedefined');
      return;
    }
    if (known !== undefined) known.paused = change === 'paused';
  }

  private decide(scheduleId: string, decision: FiringDecision): ScheduleSpec {
    const known = this.schedules.get(scheduleId);
    const { origin, outcome, fromMs, throughMs, jobId, reason } = decision;
    const at = `${scheduleId}: ${outcome} (${reason}) from ${fromMs} through ${throughMs} after ${known?.throughMs}`;
    if (known === undefined) throw new Violation('only what is there fires', at);
    if (outcome === 'notTaken') {
      if (fromMs !== known.throughMs) throw new Violation('no nominal time is lost', at);
      known.throughMs = throughMs;
      this.event('timesOfPausePassedOver');
    } else if (origin === 'timer') {
      if (known.paused) throw new Violation('nothing fires while it is paused', at);
      this.checkTimes(known, decision, at);
      this.checkPolicy(scheduleId, known.spec, decision, at);
      known.throughMs = throughMs;
      this.decided += decision.count;
    }
    if (jobId === undefined) return known.spec;
    if (this.jobs.has(jobId)) throw new Violation('a firing has a job of its own', at);
    const { overlap, job: spec } = known.spec;
    this.jobs.set(jobId, { scheduleId, overlap, spec, waits: reason !== 'due' });
    return known.spec;
  }

  /**
   * Checks that no due time of a schedule is left out. A `decision` runs, skips or misses `decision.count` consecutive
   * due times. The first of them must be the earliest due time that no previous decision covered.
   */
  private checkTimes({ spec, throughMs: before }: KnownSchedule, decision: FiringDecision, at: string): void {
    const { everyMs, offsetMs } = intervalOf(spec);
    const next = (Math.floor((before - offsetMs) / everyMs) + 1) * everyMs + offsetMs;
    if (decision.fromMs < next) throw new Violation('no nominal time is decided twice', at);
    if (decision.fromMs > next) throw new Violation('no nominal time is lost', at);
    const throughMs = decision.fromMs + (decision.count - 1) * everyMs;
    if (decision.throughMs !== throughMs) throw new Violation('no nominal time is lost', at);
  }

  private checkPolicy(scheduleId: string, spec: ScheduleSpec, decision: FiringDecision, at: string): void {
    const { outcome, reason, fromMs, decidedAtMs } = decision;
    const lateMs = decidedAtMs - firingTimeMs(scheduleId, spec, fromMs);
    const { catchUp, catchUpWindowMs, overlap } = spec;
    if (lateMs < 0) throw new Violation('nothing fires before its time', at);
    if (outcome === 'fired' && lateMs > ON_TIME_MS)
      throw new Violation('what is late is caught up with, or missed', at);
    if (outcome === 'skipped' && overlap === 'allowAll') throw new Violation('allowAll skips nothing', at);
    if (outcome === 'caughtUp') {
      this.event('lateTimeDecided');
      const isAllowed =
        catchUp === 'all' || catchUp === 'latest' || (catchUp === 'window' && lateMs <= catchUpWindowMs);
      if (!isAllowed || lateMs <= ON_TIME_MS) throw new Violation('what is late is made up for by its policy only', at);
    }
    if (outcome !== 'missed') return;
    this.event('lateTimeDecided');
    const why = { none: 'late', latest: 'superseded', window: 'outsideWindow', all: '' }[catchUp];
    if (lateMs <= ON_TIME_MS || why !== reason) throw new Violation('what is missed is so by its policy', at);
  }

  private followJob(event: JobEvent, startedByHand: ReadonlySet<string>): void {
    switch (event.type) {
      case 'jobSubmitted':
      case 'jobReady': {
        if (event.type === 'jobSubmitted' && (event.firing?.otherDay || event.firing?.missed))
          this.makeUpRuns.add(event.jobId);
        const job = this.jobs.get(event.jobId);
        if (job === undefined || (event.type === 'jobSubmitted' && job.waits)) return;
        if (startedByHand.has(event.jobId) || this.makeUpRuns.has(event.jobId)) this.activeOf(job).add(event.jobId);
        else this.begins(event.jobId, job);
        return;
      }
      case 'jobReopened': {
        this.makeUpRuns.add(event.jobId);
        const job = this.jobs.get(event.jobId);
        if (job !== undefined) this.activeOf(job).add(event.jobId);
        return;
      }
      case 'jobWaitsForOthers':
      case 'jobFinished': {
        const job = this.jobs.get(event.jobId);
        if (job !== undefined) this.activeOf(job).delete(event.jobId);
        return;
      }
      default:
        return;
    }
  }

  private activeOf({ scheduleId }: FiredJob): Set<string> {
    const active = this.active.get(scheduleId) ?? new Set();
    this.active.set(scheduleId, active);
    return active;
  }

  private begins(jobId: string, job: FiredJob): void {
    const { overlap, waits } = job;
    const active = this.activeOf(job);
    // This job was already checked when it first became active. It is ready again only because its retry delay ended.
    if (active.has(jobId)) return;
    if (!letsRunsOverlap(overlap) && active.size > 0) {
      throw new Violation('of a schedule without overlap one job is active', `${jobId} beside ${[...active].join()}`);
    }
    if (waits) this.event('firingWaitedForOthers');
    active.add(jobId);
  }
}
