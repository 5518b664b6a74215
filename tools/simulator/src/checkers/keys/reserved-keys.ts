import { hasUniqueKey, replacesPending } from '@synod/jobs';
import type { Command, CommandReply, JobEvent, JobId, JobSpec } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { LogChecker } from '../log-checker.js';
import type { Moment, ObservedCommand, ObservedEntry } from '../observed-entry.js';

const ONE_JOB = 'a key with uniqueForMs has one job until it is free';
const FREE_AGAIN = 'a key is free when its reservation has ended';

interface KeyedJob {
  readonly jobId: JobId;
  spec: JobSpec;
  hasEnded: boolean;
}

interface Reservation {
  readonly jobId: JobId;
  readonly durationMs: number;
  /** Infinity while the job is unfinished. */
  freeAtMs: number;
}

/** Works out which keys are reserved from commands, replies and events, without reading the state's own reservations. */
export class ReservedKeyChecker implements LogChecker {
  private readonly jobs = new Map<JobId, KeyedJob>();
  private readonly reservations = new Map<string, Reservation>();
  private readonly expiredKeys = new Set<string>();
  /** When the time falls, an expired reservation may return. Such a key is not checked until it gets a new job. */
  private readonly uncertainKeys = new Set<string>();
  private nowMs = 0;
  private slot = 0;
  /** The jobs whose end in the latest entry has left their key without an unfinished job or a reservation. */
  readonly leftKeyFree = new Set<JobId>();

  learnCommand({ body, reply, events, timeMs }: ObservedCommand, { slot }: ObservedEntry): void {
    if (slot !== this.slot) this.leftKeyFree.clear();
    this.slot = slot;
    this.setTime(timeMs);
    this.followCommand(body, reply, events);
  }

  learnEvent(event: JobEvent, { entry }: Moment): void {
    if (!('jobId' in event)) return;
    const job = this.jobs.get(event.jobId);
    if (job === undefined) {
      if (event.type === 'jobSubmitted') this.createdWithoutRequest(event.jobId, entry);
    } else if (event.type === 'jobFinished') {
      this.ended(job);
    } else if (event.type === 'jobReopened') {
      job.hasEnded = false;
      // A corrected definition without a key leaves the earlier reservations to expire.
      if (job.spec.uniqueKey === undefined) return;
      for (const reservation of this.reservationsOf(job)) reservation.freeAtMs = Infinity;
      this.takeKey(job.jobId, job.spec);
    } else if (event.type === 'jobChanged' && event.queue !== job.spec.queue) {
      job.spec = { ...job.spec, queue: event.queue };
      this.takeKey(job.jobId, job.spec);
    }
  }

  private setTime(timeMs: number): void {
    if (timeMs < this.nowMs) for (const key of this.expiredKeys) this.uncertainKeys.add(key);
    this.nowMs = timeMs;
    for (const [key, { freeAtMs }] of this.reservations) {
      if (freeAtMs > timeMs) continue;
      this.reservations.delete(key);
      this.expiredKeys.add(key);
    }
  }

  private followCommand(command: Command, reply: CommandReply, events: readonly JobEvent[]): void {
    if (command.type === 'submitJobs' && reply.type === 'jobsSubmitted' && !reply.replayed) {
      for (const [position, spec] of command.specs.entries()) {
        const jobId = reply.jobIds[position] as JobId;
        const isNew = !reply.duplicates?.includes(position);
        // The duplicate of an alias is answered with a job that may have another key.
        if (isNew || spec.alias === undefined) this.answered(spec, jobId, isNew);
        const hasChanged = events.some((event) => event.type === 'jobChanged' && event.jobId === jobId);
        if (!isNew && hasChanged && replacesPending(spec)) this.replaced(jobId, spec);
      }
    } else if (command.type === 'sendMessage' && command.job !== undefined) {
      if (reply.type === 'messageSent' && !reply.replayed) this.answered(command.job, reply.jobId, reply.created);
      if (
        reply.type === 'refused' &&
        reply.refusal.code === 'messageUndeliverable' &&
        reply.refusal.cause === 'finished'
      ) {
        this.checkAnswer(command.job, reply.refusal.jobId);
      }
    } else if (command.type === 'retryJob' && command.corrected !== undefined && reply.type !== 'refused') {
      this.jobs.set(command.jobId, { jobId: command.jobId, spec: command.corrected, hasEnded: true });
    } else if (command.type === 'changeJob' && command.releaseKey && reply.type === 'jobChanged') {
      this.jobs.delete(reply.jobId);
    } else if (command.type === 'deleteJob' && reply.type === 'jobDeleted') {
      for (const [key, { jobId }] of this.reservations) if (jobId === command.jobId) this.reservations.delete(key);
    }
  }

  /** Follows a submission or a send that was answered with this job. */
  private answered(spec: JobSpec, jobId: JobId, isNew: boolean): void {
    if (!hasUniqueKey(spec)) return;
    if (isNew) {
      this.jobs.set(jobId, { jobId, spec, hasEnded: false });
      this.uncertainKeys.delete(keyOf(spec));
    }
    this.checkAnswer(spec, jobId);
    if (!this.reservations.has(keyOf(spec))) this.takeKey(jobId, spec);
  }

  private checkAnswer(spec: JobSpec, jobId: JobId): void {
    this.checkHolder(jobId, spec);
    expectThat(!this.isFree(spec) || !this.jobs.get(jobId)?.hasEnded, FREE_AGAIN, () => `${keyOf(spec)}: ${jobId}`);
  }

  private replaced(jobId: JobId, given: JobSpec): void {
    const job = this.jobs.get(jobId);
    if (job === undefined || keyOf(job.spec) !== keyOf(given)) return;
    const uniqueForMs = given.uniqueForMs ?? this.reservations.get(keyOf(given))?.durationMs ?? job.spec.uniqueForMs;
    job.spec = uniqueForMs === undefined ? given : { ...given, uniqueForMs };
    this.takeKey(jobId, job.spec);
  }

  /** The record is from the end of the entry. If it has `uniqueForMs`, a later command has replaced the job. */
  private createdWithoutRequest(jobId: JobId, { findJob }: ObservedEntry): void {
    const record = findJob(jobId);
    if (record?.spec.uniqueKey === undefined) return;
    const { uniqueForMs: _uniqueForMs, ...spec } = record.spec;
    this.answered(spec, jobId, true);
  }

  private ended(job: KeyedJob): void {
    job.hasEnded = true;
    for (const reservation of this.reservationsOf(job)) {
      if (reservation.freeAtMs === Infinity) reservation.freeAtMs = this.nowMs + reservation.durationMs;
    }
    if (job.spec.keep?.freesKey) this.stopChecking(job);
    const hasOthers = [...this.jobs.values()].some(
      ({ spec, hasEnded }) => !hasEnded && keyOf(spec) === keyOf(job.spec),
    );
    if (!hasOthers && this.isFree(job.spec)) this.leftKeyFree.add(job.jobId);
  }

  /** No event says when a job is removed, so the keys that its removal frees are uncertain from its end. */
  private stopChecking(job: Pick<KeyedJob, 'jobId'>): void {
    for (const [key, { jobId }] of this.reservations) {
      if (jobId !== job.jobId) continue;
      this.reservations.delete(key);
      this.expiredKeys.add(key);
      this.uncertainKeys.add(key);
    }
  }

  private takeKey(jobId: JobId, spec: JobSpec): void {
    this.checkHolder(jobId, spec);
    const key = keyOf(spec);
    if (spec.uniqueForMs === undefined || this.uncertainKeys.has(key)) return;
    this.reservations.set(key, { jobId, durationMs: spec.uniqueForMs, freeAtMs: Infinity });
    this.expiredKeys.delete(key);
    // A step may be removed, and so free its workflow's key, at any time.
    if (spec.task.kind === 'workflow' && spec.task.steps.some(({ job }) => job.keep?.freesKey))
      this.stopChecking({ jobId });
  }

  private checkHolder(jobId: JobId, spec: JobSpec): void {
    const holderId = this.reservations.get(keyOf(spec))?.jobId ?? jobId;
    expectThat(holderId === jobId, ONE_JOB, () => `${keyOf(spec)} is reserved for ${holderId}, but went to ${jobId}`);
  }

  private isFree(spec: JobSpec): boolean {
    return !this.reservations.has(keyOf(spec)) && !this.uncertainKeys.has(keyOf(spec));
  }

  private reservationsOf({ jobId }: KeyedJob): readonly Reservation[] {
    return [...this.reservations.values()].filter((reservation) => reservation.jobId === jobId);
  }
}

function keyOf(spec: JobSpec): string {
  return JSON.stringify([spec.queue, hasUniqueKey(spec) ? spec.uniqueKey : undefined]);
}
