import type { LogReading } from '@synod/rpc';
import {
  readGetJobLogsResponse,
  services,
  writeListJobsRequest,
  type GivenListJobsRequest,
  type WireAttemptReportInput,
  type WireGetJobLogsResponseInput,
  type WireJobSpec,
  type WireJobSpecInput,
} from '@synod/wire';
import { unlessAborted } from '../connection/calls.js';
import { checked, invalid } from '../convert/checks.js';
import { jobFromWire } from '../convert/job.js';
import { specToWire } from '../convert/spec.js';
import { clientError } from '../errors.js';
import type { Job, JobFilter, LogChunk, RetryResult, SignalResult } from '../generated/api-types.js';
import type { SubmitMiddleware } from '../middleware/submissions.js';
import type { SignalRequest } from '../jobs/signals.js';
import type { SubmitResult } from '../submit/submit-results.js';
import { isFinal, type JobSpec, type LogOptions } from '../types.js';
import { withWaitLimits, type WaitOptions } from '../waiting/wait.js';
import { AttemptEvents } from '../worker/core/attempt-events.js';
import { AttemptRunner } from '../worker/core/runner.js';
import type { Handler } from '../worker/handlers/context.js';
import type { Safeguard } from '../worker/core/safeguard.js';
import { recordedOutcome, recordEnd } from './attempt-ends.js';
import { refuseOtherHandlers } from './other-handlers.js';
import { cancelsStarted, findSupersededJobs } from './cancel-policy.js';
import { nameOf, partInputOf } from './child-inputs.js';
import { needsCluster } from './check-workflow.js';
import { clusterRules, type CheckedFilter } from './cluster-rules.js';
import { planRetry, type JournalCut } from './journals/plan-retry.js';
import { SkippedTimeouts } from './journals/skipped-timeouts.js';
import { abandoningCall, inlineResultLimit } from './journals/test-calls.js';
import {
  beginCleanUp,
  endCleanUp,
  failureToCleanUp,
  isCleanUpOverdue,
  settleCleanUp,
  specOfAttempt,
  suspendOnStoppingCall,
  tryStartCleanUp,
} from './journals/test-clean-up.js';
import { copyOfEntry, TestJournal } from './journals/test-journal.js';
import { TestJournals } from './journals/test-journals.js';
import { readRequest } from './read-request.js';
import { receivedSpec } from './received-spec.js';
import { competesForKey, keyOf, ReservedKeys, reservesKey } from './reserved-keys.js';
import { missesItsStart } from './test-expiry.js';
import { matches } from './test-filters.js';
import { awaitsTurn, checkKeyForRetry, isKeyBusy, nextAfterRound, shareKey, waitForKey } from './shared-keys.js';
import {
  hasFinished,
  hasStarted,
  inputsOf,
  isCleaningUp,
  isRunnable,
  pendingEnd,
  triesLeftOf,
  type FinalState,
  type Firing,
  type TestJob,
} from './test-job.js';
import { TestKeys } from './test-keys.js';
import { takeLimitKey } from './test-limit-keys.js';
import { TestMessages } from './test-messages.js';
import { partsOf, TestParents } from './test-parents.js';
import { TestSuccessors } from './test-successors.js';
import { testTime } from './test-time.js';
import { TestValues } from './test-values.js';

const SWEEP_INTERVAL_MS = 100;
const MAX_CHUNK_BYTES = 64 * 1024;

/** The job service's serializers. They are loaded lazily, because loading is slow. */
const methods = () => services.JobService.service;

export interface TestJobsOptions {
  readonly submitMiddleware: readonly SubmitMiddleware[] | undefined;
  readonly interruptSteps: boolean;
  readonly inheritLimitKey: boolean | undefined;
  readonly safeguards: readonly Safeguard[];
}

/** Stores jobs in memory and runs their handlers. All data is serialized and parsed, as it would be with a cluster. */
export class TestJobs {
  readonly events = new AttemptEvents(testTime);
  readonly values = new TestValues();
  private readonly keys = new TestKeys();
  private readonly reservedKeys = new ReservedKeys();
  readonly messages = new TestMessages({
    keys: this.keys,
    reservedKeys: this.reservedKeys,
    find: (jobId) => this.find(jobId),
    withKeyOf: (spec) => this.withKeyOf(spec),
    add: (spec) => this.find(this.add(spec)),
    begin: (jobId) => this.begin(jobId),
    resumeIfDue: (found) => this.journals.resumeIfDue(found),
  });
  private readonly jobs = new Map<string, TestJob>();
  /** The ids of the jobs that were submitted with each queue and unique key, oldest first. */
  private readonly idsByKey = new Map<string, string[]>();
  private readonly runner: AttemptRunner;
  private readonly parents = new TestParents({
    add: (spec) => this.find(this.add(spec)),
    start: (jobId) => this.start(jobId),
    hold: (child) => this.hold(child),
    cancel: (jobId, reason, force) => this.cancel(jobId, reason, force),
    finish: (jobId, state) => this.finish(jobId, state),
  });
  private readonly journals = new TestJournals({
    lookUp: (jobId) => this.lookUp(jobId),
    add: (spec) => this.find(this.add(receivedSpec(spec))),
    start: (jobId) => this.start(jobId),
    cancel: (jobId, reason, force) => this.cancel(jobId, reason, force),
    suspended: (found) => this.timeouts.suspended(found),
    stepStored: (fencingToken) => {
      if (this.options.interruptSteps) this.runner.interrupt(fencingToken);
    },
  });
  private readonly timeouts = new SkippedTimeouts({
    runningJobIds: () => this.runner.refs().map(({ jobId = '' }) => jobId),
    dependenciesOf: (found) => this.dependenciesOf(found),
    calledJobsOf: (found) => this.journals.awaitedChildren(found),
    timeOut: (found, wait) => this.journals.timeOut(found, wait),
  });
  private nextToken = 1;
  private nextJobNumber = 1;
  private readonly successors = new TestSuccessors((jobId) => this.jobs.get(jobId));
  /** The jobs whose clean-ups wait for stopped handlers. */
  private readonly heldCleanUps = new Set<TestJob>();
  private stopSweep: (() => void) | undefined;

  constructor(
    handlers: ReadonlyMap<string, Handler>,
    private readonly options: TestJobsOptions,
  ) {
    this.runner = new AttemptRunner(handlers, {
      events: this.events,
      safeguards: options.safeguards,
      clock: testTime,
      lease: { isSure: () => true, hasLapsed: () => false },
      report: (_, report) => this.reported(report),
      stoppedHandlers: this.successors.stoppedHandlers,
      onDoubt: () => undefined,
      values: this.values.transfers,
      inheritLimitKey: options.inheritLimitKey,
      journal: {
        submitMiddleware: options.submitMiddleware,
        timers: testTime,
        skipsDelays: true,
        write: (write, onAnswer) => this.journals.write(write, onAnswer),
      },
    });
  }

  /** `content` is what a later submission with the same idempotency key must equal. The specs must be valid. */
  submit(specs: readonly WireJobSpecInput[], key: string, content: unknown): readonly SubmitResult[] {
    const known = this.keys.answerTo<readonly SubmitResult[]>(key, content);
    if (known !== undefined) return known.map((result) => ({ ...result, replayed: true }));
    const received = specs.map(receivedSpec);
    const superseded = findSupersededJobs(received, this.reservedKeys, (spec) => this.withKeyOf(spec));
    for (const spec of received) this.expireLateJobs(spec);
    refuseOtherHandlers(received, this.reservedKeys, (spec) => this.mergeTarget(spec));
    const results = received.map((spec) => {
      const result = this.addOrMerge(spec);
      this.reservedKeys.reserve(spec, this.find(result.jobId));
      return result;
    });
    this.keys.remember(key, content, results);
    for (const { jobId } of results) this.begin(jobId);
    for (const found of superseded) this.cancelSuperseded(found);
    return results;
  }

  private cancelSuperseded({ spec, job }: TestJob): void {
    const successorId = this.withKeyOf(spec).find((other) => !hasStarted(other))?.job.jobId;
    this.cancel(job.jobId, `the newer job ${successorId} with its unique key takes its place`);
  }

  /** Submits a run of a schedule, and returns the job's id. */
  fire(spec: JobSpec, firing: Firing): string {
    const jobId = this.add(receivedSpec(specToWire(spec)));
    Object.assign(this.find(jobId).job, firing);
    this.begin(jobId);
    return jobId;
  }

  get(jobId: string): Job {
    return recordOf(this.find(jobId));
  }

  *list(given: JobFilter): Generator<Job, void, undefined> {
    const request = writeListJobsRequest(checked('ListJobsRequest', given as GivenListJobsRequest));
    const { filter, outdated, sorting } = readRequest(methods().ListJobs, request, clusterRules.listJobsFromWire);
    if (sorting) throw needsCluster('listing by sort');
    if (filter.kept) throw needsCluster('listing by kept');
    if (filter.prioritized !== undefined) throw needsCluster('listing by prioritized');
    // No run is outdated here, because no run waits for another.
    if (outdated) return;
    for (const found of this.matching(filter)) yield withoutStoredResults(recordOf(found));
  }

  /** Returns the children or the called jobs of `parent` in their order, and other jobs in the filter's order. */
  matching({ parent, ...filter }: CheckedFilter): readonly TestJob[] {
    const all = [...this.jobs.values()];
    if (parent === undefined)
      return (filter.oldestFirst ? all : all.reverse()).filter((found) => matches(found, filter));
    const { children, job } = this.find(parent);
    if (children) return all.filter((found) => matches(found, { ...filter, parent: job.jobId }));
    return all.filter((found) => found.job.calledBy?.jobId === job.jobId && matches(found, filter));
  }

  /** Whether other jobs must still wait for a stopped handler of the job. */
  isAwaited(jobId: string): boolean {
    return this.successors.awaitedHandlersOf(this.find(jobId)).length > 0;
  }

  /** Returns whether the job had already finished. */
  cancel(jobId: string, reason: string, force = false): boolean {
    const found = this.find(jobId);
    const { spec, job, children } = found;
    if (force) this.successors.endWaitsFor(found);
    if (hasFinished(found)) return true;
    this.successors.noteStopping(found);
    if (job.cancelRequested && !force) return false;
    const needsCleanUp = !job.cancelRequested && Number(spec.cleanUpTimeoutMs) > 0 && job.attempts.length > 0;
    Object.assign(job, { cancelRequested: true, cancelReason: job.cancelReason || reason });
    found.isForced = force;
    if (needsCleanUp) beginCleanUp(found);
    if (force) endCleanUp(found, 'CLEAN_UP_STATE_ABORTED');
    else if (needsCleanUp) this.journals.cancelWaits(found);
    if (children === undefined) this.stop(found);
    else this.parents.advance(found);
    return false;
  }

  /** Stops the running attempt of a cancelled job. Without one, the job starts to clean up, or finishes. */
  private stop(found: TestJob): void {
    const { jobId, attempts } = found.job;
    const attempt = attempts.at(-1);
    if (attempt?.state === 'ATTEMPT_STATE_RUNNING')
      this.runner.cancel({ jobId, ...attempt }, { force: found.isForced === true });
    else if (isCleaningUp(found)) this.start(jobId);
    else this.finish(jobId, 'JOB_STATE_CANCELLED');
  }

  private timeOutCleanUp(found: TestJob): void {
    endCleanUp(found, 'CLEAN_UP_STATE_TIMED_OUT');
    this.stop(found);
    this.timeouts.checkSoon();
  }

  private sweep(): void {
    this.runner.sweep();
    this.timeouts.sweep();
    for (const found of Array.from(this.heldCleanUps)) {
      this.heldCleanUps.delete(found);
      if (found.job.state === 'JOB_STATE_READY') this.start(found.job.jobId);
    }
    for (const found of this.successors.takeDue()) this.resume(found);
    if (this.runner.isEmpty) this.attemptEnded();
    for (const found of this.jobs.values()) if (isCleanUpOverdue(found)) this.timeOutCleanUp(found);
  }

  /** Makes a job wait for the stopped handlers that it undoes or replaces, and returns whether it waits. */
  private hold(found: TestJob): boolean {
    const waits = this.successors.hold(found);
    if (waits) this.startSweeping();
    return waits;
  }

  /** Starts a job that has waited for stopped handlers. */
  private resume(found: TestJob): void {
    if (hasStarted(found)) this.start(found.job.jobId);
    else if (found.place === undefined) this.startIfFree(found.job.jobId);
    else this.parents.advance(found.place.parent);
  }

  private startSweeping(): void {
    this.stopSweep ??= testTime.every(SWEEP_INTERVAL_MS, () => this.sweep());
  }

  /** `request.jobId` is the id of a handler job, followed by the name of the signal. */
  signal(request: SignalRequest): SignalResult {
    const dotAt = request.jobId.lastIndexOf('.');
    if (dotAt < 0) throw invalid('jobId', `must end with the name of a signal, as in ${request.jobId}.approve`);
    const found = this.find(request.jobId.slice(0, dotAt));
    if (!found.spec.handler || found.spec.array || found.children) {
      const message = `job ${found.job.jobId} has no handler of its own that could wait for a signal`;
      throw clientError('notFound', message, { reason: 'JOB_UNKNOWN' });
    }
    return this.journals.signal(found, request.jobId.slice(dotAt + 1), request);
  }

  /** Runs a finished handler job again. */
  retry(jobId: string, cut: JournalCut, dryRun: boolean): RetryResult {
    const found = this.find(jobId);
    const { spec, job, place, children } = found;
    if (!spec.handler || spec.array || children || place) {
      throw clientError('unimplemented', 'a TestClient retries only single handler jobs, and no workflows or arrays');
    }
    if (!hasFinished(found)) {
      const message = `job ${jobId} has not finished, so it can't be retried yet: wait for it, or cancel it`;
      throw clientError('failedPrecondition', message, { reason: 'JOB_STATE_UNFIT' });
    }
    const others = this.withKeyOf(spec);
    this.reservedKeys.checkRetry(found);
    checkKeyForRetry(found, others, this.reservedKeys.isOrder(found));
    const plan = planRetry(found, cut);
    const called = plan.retriedJobIds.map((childId) => this.find(childId));
    this.checkResumable(called);
    const abandonedBy = abandoningCall(found);
    if (!dryRun) {
      const { failure, overtook } = job.cleanUp ?? {};
      plan.apply();
      this.reservedKeys.renew(found);
      shareKey(found, others);
      Object.assign(found, pendingEnd(), { failedAttempts: 0, snoozes: 0, isForced: false });
      Object.assign(job, { finishedAtMs: undefined, cancelRequested: false, cancelReason: '', cleanUp: null });
      delete job.overtakenBy;
      if (plan.summary?.resumesCleanUp) beginCleanUp(found, failure);
      if (job.cleanUp && cut.fromEntry === undefined) job.cleanUp = { ...job.cleanUp, overtook };
      job.revision = Number(job.revision) + 1;
      for (const child of called) this.resumeCalledJob(child);
      for (const child of this.journals.awaitedChildren(found).filter(hasFinished)) this.journals.reportToCaller(child);
      this.start(job.jobId);
    }
    return { revision: Number(job.revision), scheduleChanged: false, journal: plan.summary, abandonedBy };
  }

  /** @throws SynodClientError if one of these called jobs can't resume, because it is stopping or has undone its work */
  private checkResumable(called: readonly TestJob[]): void {
    for (const child of called) {
      if (child.job.cancelRequested && !hasFinished(child)) {
        const message = `the called job ${child.job.jobId} is still being cancelled, so its caller can't be retried yet: wait for it`;
        throw clientError('failedPrecondition', message, { reason: 'JOB_STATE_UNFIT' });
      }
      this.checkResumable(planRetry(child, {}).retriedJobIds.map((jobId) => this.find(jobId)));
    }
  }

  private resumeCalledJob(child: TestJob): void {
    if (child.job.state === 'JOB_STATE_SUCCEEDED') this.journals.reportToCaller(child);
    else if (hasFinished(child)) this.retry(child.job.jobId, {}, false);
  }

  delete(jobId: string, ifRevision = 0): void {
    const { job, place, children = [] } = this.find(jobId);
    const { state, revision } = this.get(jobId);
    if (ifRevision !== 0 && ifRevision !== revision) {
      throw clientError('aborted', `job ${jobId} has revision ${revision}: read it again`, {
        reason: 'REVISION_MISMATCH',
      });
    }
    if (place !== undefined && !hasFinished(place.parent)) {
      const message = `job ${jobId} can't be deleted before its parent has finished: wait for that, or cancel it`;
      throw clientError('failedPrecondition', message, { reason: 'JOB_STATE_UNFIT' });
    }
    if (!isFinal(state)) {
      const message = `job ${jobId} is ${state}, so it can't be deleted yet: wait for it, or cancel it`;
      throw clientError('failedPrecondition', message, { reason: 'JOB_STATE_UNFIT' });
    }
    for (const child of children) if (this.jobs.has(child.job.jobId)) this.delete(child.job.jobId);
    this.reservedKeys.release(this.find(jobId));
    this.jobs.delete(job.jobId);
  }

  async wait(jobId: string, options: WaitOptions): Promise<Job> {
    // A child job that doesn't exist yet is looked up again when its outermost parent has finished.
    const awaited = this.lookUp(jobId) ?? this.find(jobId.replace(/\..*/, ''));
    if (!isRunnable(awaited.spec) && !hasFinished(awaited))
      throw clientError('unimplemented', `job ${jobId} has no handler: a TestClient runs nothing else`);
    return withWaitLimits(testTime, jobId, options, async (signal) => {
      await unlessAborted(awaited.ended, signal).finally(this.timeouts.startWait(awaited));
      return awaited.job.jobId === jobId ? recordOf(awaited) : this.get(jobId);
    });
  }

  async *logs(
    jobId: string,
    { attempt, follow = false, children }: LogOptions,
  ): AsyncGenerator<LogChunk, void, undefined> {
    const found = this.find(jobId);
    const { spec, job, ended } = found;
    if (spec.workflow || spec.array || found.children) {
      if (children === false) return;
      throw clientError(
        'unimplemented',
        `a TestClient has only the logs of single jobs: name one, as in ${jobId}.STEP`,
      );
    }
    // A unique job or a step may not have started yet.
    if (follow && spec.handler && job.attempts.length === 0) await ended;
    for (let number = attempt ?? (follow ? 1 : job.attempts.length); ; number += 1) {
      const reading = this.runner.logOf(job.jobId, number)?.readingFrom(0);
      while (reading !== undefined) {
        const mayGrow = follow && reading.isActive();
        const chunk = reading.next(MAX_CHUNK_BYTES);
        if (chunk !== undefined) yield chunkOf(number, chunk);
        else if (mayGrow) await changed(reading);
        else break;
      }
      // Stop after the requested attempt, or after the job's latest attempt. There is no need to wait for a retry: a
      // retry is added to `job.attempts` in the same tick in which the previous attempt fails.
      if (attempt !== undefined || number >= job.attempts.length) return;
    }
  }

  /** Also finds a child job by a name such as `j1.convert.0`. */
  lookUp(jobId: string): TestJob | undefined {
    const [outermostId = '', ...names] = String(jobId).split('.');
    let found = this.jobs.get(outermostId);
    for (const name of names) found = found?.children?.find((child) => nameOf(child) === name);
    return found && this.jobs.get(found.job.jobId);
  }

  private find(jobId: string): TestJob {
    const found = this.lookUp(jobId);
    if (found === undefined) throw clientError('notFound', `there is no job ${jobId}`, { reason: 'JOB_UNKNOWN' });
    return found;
  }

  /** Lists the jobs that may have to finish before this one can. */
  private dependenciesOf(found: TestJob): readonly TestJob[] {
    const { children = [], place, spec } = found;
    const ofParent = place !== undefined && !hasStarted(found) ? [place.parent] : [];
    return [...children, ...ofParent, ...this.journals.awaitedChildren(found), ...this.withKeyOf(spec)];
  }

  /** Returns the unfinished jobs that have the spec's queue and unique key. */
  private withKeyOf(given: WireJobSpec): readonly TestJob[] {
    if (!competesForKey(given)) return [];
    const jobs = this.idsByKey.get(keyOf(given))?.flatMap((jobId) => this.jobs.get(jobId) ?? []) ?? [];
    return jobs.filter(({ job }) => job.finishedAtMs === undefined);
  }

  /** Returns the job that the spec is a duplicate of. */
  private mergeTarget(spec: WireJobSpec): TestJob | undefined {
    const holder = this.reservedKeys.holderOf(spec);
    if (holder !== undefined) return holder;
    const unfinished = this.withKeyOf(spec);
    const pending = unfinished.find((other) => !hasStarted(other));
    const joinsStarted = spec.onDuplicate === 'DUPLICATE_POLICY_DROP' || reservesKey(spec);
    if (pending !== undefined || !joinsStarted) return pending;
    return unfinished.findLast(({ job }) => !job.cancelRequested);
  }

  private expireLateJobs(spec: WireJobSpec): void {
    for (const { job } of this.withKeyOf(spec).filter(missesItsStart)) this.finish(job.jobId, 'JOB_STATE_EXPIRED');
  }

  private addOrMerge(spec: WireJobSpec): SubmitResult {
    this.expireLateJobs(spec);
    const pending = this.mergeTarget(spec);
    if (pending === undefined) return { jobId: this.add(spec), replayed: false };
    const replaces = spec.onDuplicate === 'DUPLICATE_POLICY_REPLACE' || cancelsStarted(spec);
    const replaced = replaces && !hasStarted(pending) && !hasFinished(pending);
    if (replaced) {
      pending.spec = this.reservedKeys.applyReplacement({ ...spec, queue: pending.spec.queue });
      pending.job.spec = pending.spec;
      takeLimitKey(pending);
    }
    return { jobId: pending.job.jobId, replayed: false, duplicate: true };
  }

  private add(given: WireJobSpec): string {
    const spec = { ...given, queue: given.queue || 'default' };
    const jobId = `j${this.nextJobNumber++}`;
    const job = {
      jobId,
      spec,
      state: 'JOB_STATE_READY' as const,
      revision: 1,
      submittedAtMs: testTime.wallMs(),
      attempts: [],
    };
    const journal = new TestJournal();
    this.jobs.set(jobId, { spec, job, journal, signalKeys: new Set(), failedAttempts: 0, snoozes: 0, ...pendingEnd() });
    if (competesForKey(spec)) this.idsByKey.set(keyOf(spec), [...(this.idsByKey.get(keyOf(spec)) ?? []), jobId]);
    takeLimitKey(this.find(jobId));
    return jobId;
  }

  private begin(jobId: string): void {
    const { uniqueKey, delayMs, runAtMs } = this.find(jobId).spec;
    // Delays are skipped, but a debounced job waits for one timer tick, so that a burst of submissions is merged.
    const isDebounced = uniqueKey !== '' && (Number(delayMs) > 0 || runAtMs !== undefined);
    if (isDebounced) testTime.after(0, () => this.startIfFree(jobId));
    else this.startIfFree(jobId);
  }

  /** Starts a job, unless another job with its unique key has started. */
  private startIfFree(jobId: string): void {
    if (!this.jobs.has(jobId)) return;
    const found = this.find(jobId);
    const { spec, job } = found;
    if (missesItsStart(found)) return this.finish(jobId, 'JOB_STATE_EXPIRED');
    if (!isRunnable(spec) || hasStarted(found) || hasFinished(found)) return;
    if (this.withKeyOf(spec).some(hasStarted)) {
      waitForKey(found);
    } else if (!this.hold(found)) {
      delete job.waitReason;
      if (spec.workflow || spec.array) this.parents.start(found);
      else this.start(jobId);
    }
  }

  private start(jobId: string): void {
    const found = this.find(jobId);
    const { spec, job, journal, failedAttempts } = found;
    // A called job can cancel its caller, which also cancels the call's jobs that have not started yet.
    if (hasFinished(found)) return;
    if (missesItsStart(found)) return this.finish(jobId, 'JOB_STATE_EXPIRED');
    if (isCleaningUp(found) && suspendOnStoppingCall(found)) return;
    if (job.cleanUp?.awaitsCalledJobs) beginCleanUp(found, job.cleanUp.failure);
    if (isCleanUpOverdue(found)) return this.timeOutCleanUp(found);
    journal.waitsFor = undefined;
    if (found.sharesKey && isKeyBusy(found, this.withKeyOf(spec))) return waitForKey(found);
    if (this.hold(found)) return;
    delete job.waitReason;
    this.startSweeping();
    if (found.awaitsHandlersUntilMs !== undefined) {
      const running = this.successors.awaitedByCleanUp(found);
      if (!tryStartCleanUp(found, running)) return void this.heldCleanUps.add(found);
    }
    found.attemptCleansUp = isCleaningUp(found);
    const fencingToken = String(this.nextToken++);
    const attempt = job.attempts.length + 1;
    const state = 'ATTEMPT_STATE_RUNNING';
    job.state = 'JOB_STATE_RUNNING';
    job.attempts.push({ attempt, fencingToken, workerId: 'test', state, assignedAtMs: testTime.wallMs() });
    this.runner.assign({
      jobId,
      attempt,
      fencingToken,
      spec: specOfAttempt(found),
      part: partInputOf(found),
      gpus: [],
      prefetched: false,
      inputs: inputsOf(found),
      failedAttempts,
      triesLeft: triesLeftOf(found),
      acceptsRetryAdvice: true,
      hasRetryPolicy: Boolean(spec.retry),
      notRetriedErrors: spec.retry?.notRetriedErrors ?? [],
      journalVersion: 4,
      patches: Object.fromEntries(journal.patches),
      pendingPatches: [...journal.pendingPatches],
      mayHaveUnrecordedStep: journal.mayHaveUnrecordedStep,
      publishedPosition: journal.publishedPosition,
      values: true,
      inlineResultMaxBytes: inlineResultLimit(found),
      assignedAtMs: String(testTime.wallMs()),
      cleansUp: found.attemptCleansUp,
      cleansUpAfterTimeout: Number(spec.cleanUpTimeoutMs) > 0 && !found.attemptCleansUp,
      journalScope: journal.scope,
      journal: journal.binding.map(copyOfEntry),
    });
  }

  private reported({ jobId = '', fencingToken, startedAtMs, finishedAtMs, end }: WireAttemptReportInput): void {
    const found = this.find(jobId);
    const attempt = found.job.attempts.at(-1);
    if (!end || attempt === undefined) return;
    Object.assign(attempt, { startedAtMs, finishedAtMs });
    this.runner.acknowledged(String(fencingToken));
    this.attemptEnded();
    const { hasReceivedInRound } = found.journal;
    const next = recordEnd(found, attempt, end);
    if (attempt.resultRef) attempt.result = this.values.get(attempt.resultRef.sha256 ?? '');
    // The next attempt may end at once, and its event must not come first.
    const runsAgain = next === 'start' || next === 'suspend';
    if (runsAgain) this.events.emitRecorded(String(fencingToken), recordedOutcome(found, attempt));
    if (next === 'start' && end.restart && found.sharesKey) this.startNextRound(found, hasReceivedInRound);
    else if (next === 'start') this.start(jobId);
    else if (next === 'suspend') this.journals.suspend(found, end.suspendedOn ?? '');
    else if (next === 'JOB_STATE_FAILED') this.failAfterAttempt(found);
    else this.finish(jobId, next);
    if (next === 'suspend') this.passTurn(found);
    if (!runsAgain) this.events.emitRecorded(String(fencingToken), recordedOutcome(found, attempt));
  }

  private startNextRound(restarted: TestJob, hasReceived: boolean): void {
    const next = nextAfterRound(restarted, this.withKeyOf(restarted.spec), hasReceived);
    waitForKey(restarted);
    this.start(next.job.jobId);
  }

  /** Starts the oldest job that waits for a shared key, unless the key is still busy. */
  private passTurn({ sharesKey, spec }: TestJob): void {
    const next = sharesKey ? this.withKeyOf(spec).find(awaitsTurn) : undefined;
    if (next !== undefined) this.start(next.job.jobId);
  }

  private failAfterAttempt(found: TestJob): void {
    const failure = failureToCleanUp(found);
    if (failure === undefined) return this.finish(found.job.jobId, 'JOB_STATE_FAILED');
    beginCleanUp(found, failure);
    this.journals.cancelWaits(found);
    this.start(found.job.jobId);
  }

  private attemptEnded(): void {
    this.timeouts.checkSoon();
    // The timer would keep the process alive while a job is suspended.
    if (!this.runner.isEmpty || this.heldCleanUps.size > 0 || this.successors.hasWaitingJobs) return;
    this.stopSweep?.();
    this.stopSweep = undefined;
  }

  private finish(jobId: string, reached: FinalState): void {
    const found = this.find(jobId);
    const state = settleCleanUp(found, reached);
    const { spec, job, end, place } = found;
    if (state === 'JOB_STATE_SUCCEEDED') this.messages.passOn(found);
    Object.assign(job, { state, finishedAtMs: testTime.wallMs(), waitReason: undefined, waitsUntilMs: undefined });
    end();
    this.journals.jobFinished(found);
    const next = (state === 'JOB_STATE_FAILED' || state === 'JOB_STATE_EXPIRED') && spec.onFailure;
    if (next) {
      const labels = { ...next.labels, 'synod.failed-job': jobId };
      const nextId = this.add({ ...next, labels, params: spec.params, paramValues: spec.paramValues });
      this.find(nextId).failedJob = this.find(jobId);
      this.begin(nextId);
    }
    if (place !== undefined) this.parents.childFinished(place.parent, found);
    this.passTurn(found);
    for (const waiting of this.withKeyOf(spec)) this.startIfFree(waiting.job.jobId);
  }
}

function recordOf(found: TestJob): Job {
  const journal = found.journal.shown(found.spec.handler?.secretPayload === true);
  const stored = {
    ...found.job,
    failedAttempts: found.failedAttempts,
    journal,
    parts: found.children === undefined ? null : partsOf(found),
  };
  const { GetJob } = methods();
  return jobFromWire(GetJob.responseDeserialize(GetJob.responseSerialize({ job: stored })).job);
}

/** A client doesn't download the results of listed jobs. */
function withoutStoredResults(job: Job): Job {
  const attempts = job.attempts.map((attempt) =>
    attempt.resultRef ? { ...attempt, result: Buffer.alloc(0) } : attempt,
  );
  return { ...job, attempts };
}

async function changed(reading: LogReading): Promise<void> {
  let leave = (): void => undefined;
  await new Promise<void>((resolve) => (leave = reading.onChange(resolve)));
  leave();
}

/**
 * Converts a chunk of log output to protobuf bytes and back, so that it looks exactly like one from a real coordinator.
 */
function chunkOf(attempt: number, chunk: WireGetJobLogsResponseInput): LogChunk {
  const { GetJobLogs } = methods();
  return readGetJobLogsResponse(GetJobLogs.responseDeserialize(GetJobLogs.responseSerialize({ ...chunk, attempt })));
}
