import { fencingTokenToString } from '@synod/contracts';
import { FINAL_JOB_STATES } from '@synod/jobs';
import type { ChildPlace, JobEvent, JobId, JobSpec, JobState } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { LogChecker } from '../log-checker.js';
import { recordOf } from '../observed-entry.js';
import type { EventOf, Moment, ObservedCommand, ObservedEntry } from '../observed-entry.js';

export interface KnownAttempt {
  readonly job: KnownJob;
  readonly token: string;
  readonly workerId: string;
  /** The number of leaders that had served when the attempt was assigned. */
  readonly reigns: number;
  /** True for a prefetched task of an array, which can be given back without any event. */
  readonly mayVanish: boolean;
}

/** What the log has shown of a job so far. */
export interface KnownJob {
  readonly jobId: JobId;
  readonly part: ChildPlace | undefined;
  /**
   * Only a submission and the state after an entry show a spec. So it is undefined between two changes in one entry,
   * and if an entry has changed the job and then deleted it.
   */
  spec: JobSpec | undefined;
  queue: string;
  /** It is `ready` for a workflow or an array that runs, because no event reports their start. */
  state: JobState;
  attempt: KnownAttempt | undefined;
  /** Whether a worker has reported the start of any attempt. An attempt can fail before it starts. */
  hasStarted: boolean;
  /** How many attempts have ended. One that was given back is not among them. */
  endedAttempts: number;
  /** The next three count from the job's submission or its last manual retry. */
  lostAttempts: number;
  isCancelled: boolean;
  /** Whether the job was stopped by force, or by the deadline of its clean-up. */
  isTerminated: boolean;
  /** How many times the job was retried after it had finished. */
  retries: number;
}

/** Follows every job through the log, and checks its life cycle. The checkers after it see an event's effect. */
export class JobModel implements LogChecker {
  readonly all = new Map<JobId, KnownJob>();
  readonly unfinished = new Set<KnownJob>();
  readonly attempts = new Set<KnownAttempt>();
  /** The fencing tokens of the attempts that workers have given back. */
  readonly givenBack: string[] = [];
  private entry: ObservedEntry | undefined;
  /** For each job, the last command of the entry that may have changed its spec. */
  private lastChanges = new Map<JobId, ObservedCommand>();
  /** The queue of the job of each of the entry's events, at the moment of that event. */
  private queues = new Map<JobEvent, string | undefined>();
  /** The specs of the jobs that the current command submits. */
  private readonly submitted = new Map<JobId, JobSpec>();

  constructor(private readonly count: CountEvent) {}

  get(jobId: JobId): KnownJob {
    const job = this.all.get(jobId);
    expectThat(job !== undefined, 'events are of jobs that were submitted', jobId);
    return job;
  }

  specOf(jobId: JobId): JobSpec {
    const { spec } = this.get(jobId);
    expectThat(spec !== undefined, 'a job leaves the state only for the history', jobId);
    return spec;
  }

  learnCommand(command: ObservedCommand, entry: ObservedEntry): void {
    const { body, reply, rewoundMs } = command;
    this.beginEntry(entry);
    expectThat(rewoundMs === 0 || body.type === 'resetTime', 'only a reset sets the time back', body.type);
    this.submitted.clear();
    if (reply.type === 'refused') return;
    if (body.type === 'changeJob') this.readSpec(this.get(body.jobId), command, entry);
    if (body.type === 'retryJob') this.count('jobRetriedByHand');
    if (body.type !== 'submitJobs' || reply.type !== 'jobsSubmitted' || reply.duplicates !== undefined) return;
    // The positions of a staged submission's ids don't match those of its last specs.
    if (reply.jobIds.length !== body.specs.length) return;
    for (const [index, spec] of body.specs.entries()) this.submitted.set(reply.jobIds[index] as JobId, spec);
  }

  learnEvent(event: JobEvent, moment: Moment): void {
    if (!('jobId' in event) || event.type === 'reportRefused') return;
    this.beginEntry(moment.entry);
    if (event.type === 'jobSubmitted') this.add(event, moment);
    const job = this.get(event.jobId);
    job.queue = this.queues.get(event) ?? job.queue;
    switch (event.type) {
      case 'attemptAssigned':
        return this.assign(job, event, moment);
      case 'attemptStarted':
        job.state = 'running';
        job.hasStarted = true;
        return;
      case 'attemptFinished':
        return this.endAttempt(job, event, moment);
      case 'jobWaits':
      case 'jobWaitsForOthers':
        job.state = 'waiting';
        return;
      case 'jobReady':
      case 'jobRetried':
        this.giveBack(job);
        job.state = 'ready';
        return;
      case 'jobChanged':
        this.count('jobWasMoved');
        return this.readSpec(job, moment.command, moment.entry);
      case 'jobReopened':
        return this.reopen(job, moment);
      case 'cancelRequested':
        job.isCancelled = true;
        job.isTerminated ||= event.terminate === true;
        if (event.workerId !== undefined) this.count('runningJobCancelled');
        return;
      case 'jobFinished':
        return this.finish(job, event.state);
      default:
        return;
    }
  }

  learn({ view, usedJobIds }: ObservedEntry): void {
    for (const jobId of usedJobIds) {
      const job = this.all.get(jobId);
      if (!job?.attempt?.mayVanish || view.activeAttempt(jobId) !== undefined) continue;
      this.giveBack(job);
      job.state = 'ready';
    }
  }

  private beginEntry(entry: ObservedEntry): void {
    if (entry === this.entry) return;
    this.entry = entry;
    this.queues = new Map(entry.events.map((event, index) => [event, entry.eventQueues?.[index]]));
    this.lastChanges = new Map(
      entry.accepted.flatMap((command) => changedJobIds(command).map((jobId) => [jobId, command])),
    );
  }

  private readSpec(job: KnownJob, command: ObservedCommand | undefined, entry: ObservedEntry): void {
    const isLastChange = (this.lastChanges.get(job.jobId) ?? command) === command;
    job.spec = isLastChange ? recordOf(entry, job.jobId)?.spec : undefined;
  }

  private add({ jobId, part }: EventOf<'jobSubmitted'>, { command, entry }: Moment): void {
    expectThat(!this.all.has(jobId), 'a job is submitted once', jobId);
    const job: KnownJob = {
      jobId,
      part,
      spec: this.submitted.get(jobId),
      queue: '',
      state: 'ready',
      attempt: undefined,
      hasStarted: false,
      endedAttempts: 0,
      lostAttempts: 0,
      isCancelled: false,
      isTerminated: false,
      retries: 0,
    };
    if (job.spec === undefined) this.readSpec(job, command, entry);
    this.all.set(jobId, job);
    this.unfinished.add(job);
  }

  private assign(job: KnownJob, event: EventOf<'attemptAssigned'>, { entry }: Moment): void {
    if (job.attempt?.mayVanish) this.giveBack(job);
    else expectThat(job.state === 'ready', 'J2 one active attempt at a time', () => `${job.jobId} is ${job.state}`);
    expectThat(!job.isTerminated, 'no attempt follows a stop by force', job.jobId);
    job.state = 'assigned';
    job.attempt = {
      job,
      token: fencingTokenToString(event.fencingToken),
      workerId: event.workerId,
      reigns: entry.reigns,
      mayVanish: event.prefetched === true && event.part?.quiet === true,
    };
    this.attempts.add(job.attempt);
    if (job.lostAttempts > 0) this.count('jobRunAgainAfterLoss');
  }

  private endAttempt(job: KnownJob, { fencingToken, end }: EventOf<'attemptFinished'>, { entry }: Moment): void {
    const { jobId, attempt } = job;
    const token = fencingTokenToString(fencingToken);
    expectThat(attempt?.token === token, 'an attempt ends once', () => `${jobId} with ${token}`);
    const isLost = end.outcome === 'lost';
    job.endedAttempts += 1;
    if (!isLost && attempt.reigns < entry.reigns) this.count('resultAfterLeaderChange');
    if (isLost && end.message.includes('was not heard for')) this.count('declaredLost');
    if (isLost && end.message.startsWith('given back')) this.giveBack(job);
    else if (isLost) job.lostAttempts += 1;
    this.attempts.delete(attempt);
    job.attempt = undefined;
    job.state = 'ready';
  }

  /** If a job moves on without the end of its attempt, the cluster has forgotten that attempt as given back. */
  private giveBack(job: KnownJob): void {
    if (job.attempt === undefined) return;
    this.givenBack.push(job.attempt.token);
    this.attempts.delete(job.attempt);
    job.attempt = undefined;
    this.count('prefetchedAttemptGivenBack');
  }

  private finish(job: KnownJob, state: JobState): void {
    expectThat(this.unfinished.delete(job), 'a job ends once', job.jobId);
    expectThat(state !== 'cancelled' || job.isCancelled, 'a job is cancelled because somebody asked', job.jobId);
    this.giveBack(job);
    job.state = state;
  }

  private reopen(job: KnownJob, { command, entry }: Moment): void {
    expectThat(FINAL_JOB_STATES.has(job.state), 'only a finished job is reopened', job.jobId);
    job.state = 'ready';
    job.isCancelled = false;
    job.isTerminated = false;
    job.lostAttempts = 0;
    job.retries += 1;
    this.unfinished.add(job);
    this.readSpec(job, command, entry);
    this.count('endedJobRanAgain');
  }
}

function changedJobIds({ body, events }: ObservedCommand): JobId[] {
  const jobIds = events.flatMap((event) =>
    event.type === 'jobChanged' || event.type === 'jobReopened' ? event.jobId : [],
  );
  return body.type === 'changeJob' ? [body.jobId, ...jobIds] : jobIds;
}
