import { assert } from '@synod/base';
import { checkBundles } from '../features/bundles/bundle-invariants.js';
import { isDeadLetter } from '../model/records/jobs/failures.js';
import { FINAL_JOB_STATES } from '../model/records/jobs/job.js';
import { prefetchLimit } from '../services/placement/prefetch.js';
import type { JobState } from '../model/records/jobs/job.js';
import { MAX_KEPT_ATTEMPTS } from '../model/records/options.js';
import { checkWorkflows } from '../features/workflows/workflow-invariants.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { checkLimits } from '../features/limits/limit-invariants.js';
import { checkQueues, countWithheld } from '../features/queues/queue-invariants.js';
import { scheduleIdOf } from '../model/records/jobs/job-filter.js';
import { awaitsSignal } from '../model/records/jobs/awaits-signal.js';
import { needsAttention } from '../model/records/jobs/needs-attention.js';
import { dependentStepQueues } from '../model/records/workflows/step-graph.js';
import { isIndexed, isUnfinishedQuietTask } from '../model/tables/jobs/job-index.js';
import { isAssignedFirst } from '../model/storage/ordered-jobs.js';
import type { JobList } from '../model/storage/job-list.js';
import { checkSchedules } from '../features/schedules/schedule-invariants.js';
import type { JobsState } from '../model/jobs-state.js';
import type { WorkerEntry } from '../model/tables/workers/worker-entry.js';
import { checkUniqueJobs } from '../features/unique-jobs/unique-invariants.js';
import { checkBacklog } from '../features/backlog/backlog-invariants.js';
import { checkCalls } from '../features/durable-steps/calls/call-invariants.js';
import { checkRunWaits } from '../features/run-waits/run-wait-invariants.js';
import { checkJournals } from '../features/durable-steps/journal-invariants.js';
import { pendingLossOf } from '../features/workers/abandoned-attempts.js';
import { checkValues } from '../services/values/value-invariants.js';
import { checkKeptJobs } from '../features/deletion/keep-invariants.js';

const ACTIVE_STATES: ReadonlySet<JobState> = new Set(['assigned', 'running']);

/**
 * Checks the state machine's invariants over the whole state. This is too slow to run after each entry in production,
 * where only the cheap checks are asserted, at the places where they could break.
 *
 * - J1: A finished job never changes, unless a user retries it or corrects its payload, or its handler is overtaken.
 * - J2: A job has at most one active attempt. Its worker is online, or else a sweep is about to lose the attempt.
 * - J3: A worker's capacity is never exceeded, except by a bounded number of prefetched attempts.
 * - J4: A job has an active attempt exactly while it is assigned or running.
 * - J5: Fencing tokens increase, and none is used twice.
 * - J6: The ready index holds the ready jobs, grouped by their requirements and in order, except for those that
 *   wait for their key or to be re-indexed.
 * - J7: Finished jobs are listed in the order in which they finished, and their text is counted.
 * - J8: Everything is bounded.
 * - J9: The incremental state hash equals the hash computed from scratch.
 * - J10: Each record that waits for a time has a timer for that time, and there are no other timers.
 * - J11: Only active attempts count against limits.
 * - J12: Active attempts are counted by queue and worker.
 * - J13: Each job is indexed under its queue, its schedule and its workers, and under no others.
 * - J14: The bundles of unfinished jobs and of schedules are stored whole, and counted as in use.
 * - J15: The bytes that the backlog uses are the sum of the charges of its jobs.
 * - J16: Each job is in one page, and only the object that its page holds is changed.
 * - J17: A job changes its phase only as the table of transitions allows, and always when a row without a condition
 *   applies. `TransitionChecker` asserts this one.
 */
export function checkInvariants(state: JobsState): void {
  checkJobs(state);
  checkIndex(state);
  checkWorkers(state);
  checkActiveByQueue(state);
  checkReadyIndex(state);
  checkFinished(state);
  checkBounds(state);
  checkSchedules(state);
  checkTimers(state);
  checkQueues(state);
  checkLimits(state);
  checkWorkflows(state);
  checkRunWaits(state);
  checkJournals(state);
  checkCalls(state);
  checkUniqueJobs(state);
  checkKeptJobs(state);
  checkBundles(state);
  checkValues(state);
  checkBacklog(state);
  assert(state.digest() === state.recomputeDigest(), 'J9 the incremental state hash is the true one');
}

function checkJobs(state: JobsState): void {
  const tokens = new Set<number>();
  const counts: Partial<Record<JobState, number>> = {};
  let previousId = '';
  let size = 0;
  for (const job of state.jobs.values()) {
    size += 1;
    counts[job.state] = (counts[job.state] ?? 0) + 1;
    assert(previousId < job.jobId, 'jobs are in order of id', () => job.jobId);
    previousId = job.jobId;
    assert(state.jobs.peek(job.jobId)?.handle === job.handle, 'every job is found by its id', () => job.jobId);
    checkAttempts(state, job, tokens);
  }
  assert(size === state.jobs.size, 'the table counts its jobs');
  const inPages = [...state.jobs.store.pages.values()].reduce((sum, page) => sum + page.size, 0);
  assert(inPages === size, 'J16 the pages hold nothing but the jobs');
  for (const [jobState, count] of Object.entries(state.jobs.counts())) {
    assert((counts[jobState as JobState] ?? 0) === count, 'jobs are counted by state', () => jobState);
  }
}

function checkIndex({ jobs }: JobsState): void {
  const { queues, schedules, workers, uniqueKeys, begun, children, quietTasks, signalWaits, attention } = jobs.index;
  const expected = {
    queues: 0,
    schedules: 0,
    workers: 0,
    uniqueKeys: 0,
    begun: 0,
    children: 0,
    quietTasks: 0,
    signalWaits: 0,
    attention: 0,
    stepQueues: 0,
  };
  for (const job of jobs.values()) {
    const isChild = job.part !== undefined;
    assert(children.has(job.handle) === isChild, 'J13 child jobs are apart', () => job.jobId);
    expected.children += isChild ? 1 : 0;
    const isQuiet = isUnfinishedQuietTask(job);
    assert(quietTasks.has(job.handle) === isQuiet, 'J13 unfinished quiet tasks are apart', () => job.jobId);
    expected.quietTasks += isQuiet ? 1 : 0;
    assert(signalWaits.has(job.handle) === awaitsSignal(job), 'J13 the waits for signals are apart', () => job.jobId);
    expected.signalWaits += awaitsSignal(job) ? 1 : 0;
    assert(
      attention.has(job.handle) === needsAttention(job),
      'J13 jobs that need attention are apart',
      () => job.jobId,
    );
    expected.attention += needsAttention(job) ? 1 : 0;
    for (const queue of isChild ? [] : dependentStepQueues(job.specWithoutPackedPayload)) {
      assert(
        jobs.index.stepQueues.of(queue).has(job.handle),
        "J13 a workflow is found by its steps' queues",
        () => job.jobId,
      );
      expected.stepQueues += 1;
    }
    if (!isIndexed(job)) continue;
    const workerIds = new Set(job.attempts.map(({ workerId }) => workerId));
    const isFound = (list: JobList): boolean => list.has(job.handle);
    const { spec, state, jobId } = job;
    const scheduleId = scheduleIdOf(job);
    assert(isFound(queues.of(spec.queue)), 'J13 a job is found by its queue', () => jobId);
    assert(scheduleId === undefined || isFound(schedules.of(scheduleId)), 'J13 and by its schedule', () => jobId);
    for (const workerId of workerIds) assert(isFound(workers.of(workerId)), 'J13 and by its workers', () => jobId);
    if (spec.uniqueKey !== undefined) {
      assert([...uniqueKeys.candidates(spec.uniqueKey)].includes(job.handle), 'J13 and by its unique key', () => jobId);
      expected.uniqueKeys += 1;
    }
    const hasBegun = state !== 'waiting' && state !== 'ready';
    assert(isFound(begun) === hasBegun, 'J13 those that have begun are apart', () => jobId);
    expected.queues += 1;
    expected.schedules += scheduleId === undefined ? 0 : 1;
    expected.workers += workerIds.size;
    expected.begun += hasBegun ? 1 : 0;
  }
  const found = {
    queues: queues.count,
    schedules: schedules.count,
    workers: workers.count,
    uniqueKeys: uniqueKeys.size,
    begun: begun.size,
    children: children.size,
    quietTasks: quietTasks.size,
    signalWaits: signalWaits.size,
    attention: attention.size,
    stepQueues: jobs.index.stepQueues.count,
  };
  const isExact = Object.entries(expected).every(([name, count]) => found[name as keyof typeof found] === count);
  assert(isExact, 'J13 the index holds nothing else', () => JSON.stringify({ expected, found }));
}

function checkAttempts(state: JobsState, job: JobEntry, tokens: Set<number>): void {
  const { attempts, jobId } = job;
  let previous = 0;
  for (const [at, attempt] of attempts.entries()) {
    const { counter } = attempt.fencingToken;
    assert(counter > previous && counter <= state.lastTokenCounter, 'J5 tokens of a job rise', () => jobId);
    assert(!tokens.has(counter), 'J5 no token is used twice', () => `${counter}`);
    tokens.add(counter);
    previous = counter;
    const isLast = at === attempts.length - 1;
    assert(!attempt.evicting || job.spec.mode !== 'atMostOnce', 'what runs at most once is not evicted');
    assert(isLast || !attempt.isActive, 'J2 only the last attempt may be active', () => jobId);
    assert(
      attempt.attempt === job.lastAttemptNumber - (attempts.length - 1 - at),
      'attempts are numbered',
      () => jobId,
    );
  }
  const active = job.activeAttempt;
  assert(
    (active !== undefined) === (ACTIVE_STATES.has(job.state) && job.parts === undefined),
    'J4 active attempt while assigned or running',
    () => jobId,
  );
  if (active === undefined) return;
  const worker = state.workers.get(active.workerId);
  assert(worker?.activeJobs.has(job) === true, 'J2 an active attempt is on its worker', () => jobId);
  const isCurrent = active.workerIncarnation === worker.incarnation;
  const awaitsLoss = pendingLossOf(state, worker.workerId) !== undefined;
  assert(isCurrent || awaitsLoss, 'J2 an active attempt is of the current incarnation', () => jobId);
  assert((active.startedAtMs !== undefined) === (job.state === 'running'), 'running means started', () => jobId);
}

function checkTimers(state: JobsState): void {
  let timedJobs = 0;
  for (const job of state.jobs.values()) {
    const { nextDueMs, jobId } = job;
    assert((job.waitReason !== undefined) === (job.state === 'waiting'), 'J10 a waiting job has a reason', () => jobId);
    assert(state.jobs.timers.dueMsOf(job) === nextDueMs, 'J10 a timer is due when its record says', () => jobId);
    if (nextDueMs !== undefined) timedJobs += 1;
  }
  assert(timedJobs === state.jobs.timers.size, 'J10 every timer is of a job that is there', () => `${timedJobs}`);
  let timed = 0;
  for (const setup of state.allSetups()) {
    const { nextDueMs, timerPlace, dueMs, queue } = setup;
    assert(timerPlace >= 0 === (nextDueMs !== undefined), 'J10 a queue without tokens has a timer', () => queue);
    if (nextDueMs === undefined) continue;
    assert(dueMs === nextDueMs, 'J10 a timer is due when its record says', () => queue);
    timed += 1;
  }
  for (const { key, settings, timerPlace, dueMs } of state.allSetups().flatMap(({ keys }) => [...keys.ascending()])) {
    const timerMs = timerPlace < 0 ? undefined : dueMs;
    assert(timerMs === settings.timedPause?.untilMs, 'J10 a timer is due when its record says', () => key);
    if (timerMs !== undefined) timed += 1;
  }
  for (const { rates } of [...state.queues.entries(), ...state.limits.all()]) timed += rates?.size ?? 0;
  assert(timed === state.timers.size, 'J10 every timer is of a record that is there', () => `${timed}`);
  state.timers.check();
  state.jobs.timers.check();
}

function checkWorkers(state: JobsState): void {
  let active = 0;
  for (const worker of state.workers.values()) {
    const { workerId, activeJobs } = worker;
    active += activeJobs.size;
    checkCapacity(worker);
    checkPrefetched(state, worker);
    const pendingLoss = pendingLossOf(state, workerId);
    const isClosing = pendingLoss !== undefined && pendingLoss !== 'restarted';
    const isFit = worker.state === 'online' ? !isClosing : isClosing || activeJobs.size === 0;
    assert(isFit, 'J2 an offline worker holds only attempts that a sweep will lose', () => workerId);
    checkScheduling(worker);
    checkPod(state, worker);
    assert((worker.offlineOrder === 0) === (worker.state === 'online'), 'offline workers are in order', () => workerId);
    let previous = 0;
    for (const job of activeJobs) {
      const attempt = job.activeAttempt;
      assert(attempt?.workerId === workerId, 'J2 a worker lists only its own attempts', () => job.jobId);
      assert(attempt.fencingToken.counter > previous, 'active attempts are in order of token', () => workerId);
      previous = attempt.fencingToken.counter;
    }
  }
  const { assigned, running } = state.jobs.counts();
  assert(
    active === assigned + running - state.parents.running.size,
    'J2 as many active attempts as active jobs',
    () => `${active}`,
  );
}

function checkCapacity({ workerId, description, activeJobs, allowance, prefetchedCount }: WorkerEntry): void {
  const prefetched = [...activeJobs].filter((job) => job.activeAttempt?.prefetched).length;
  assert(prefetched === prefetchedCount, 'J3 prefetched attempts are counted', () => workerId);
  assert(activeJobs.size - prefetched <= allowance, 'J3 capacity is never exceeded', () => workerId);
  assert(activeJobs.size <= allowance + prefetchLimit(description), 'J3 prefetching is bounded', () => workerId);
}

function checkPrefetched({ workers }: JobsState, worker: WorkerEntry): void {
  const indexed = workers.prefetched.of(worker);
  const unstarted = [...worker.activeJobs].filter((job) => job.activeAttempt?.prefetched && job.state === 'assigned');
  const isSame = unstarted.length === indexed.length && unstarted.every((job, index) => job === indexed[index]);
  assert(isSame, 'J3 prefetched attempts are indexed until they start', () => worker.workerId);
}

/** Checks that each count in `activeByQueue` matches the worker's attempts, and that the counts cover all attempts. */
function checkActiveByQueue(state: JobsState): void {
  let counted = 0;
  for (const [queue, byWorker] of state.activeByQueue.entries()) {
    assert(byWorker.size > 0, 'J8 only queues with active attempts are counted', () => queue);
    for (const [workerId, count] of byWorker) {
      const jobs = [...(state.workers.get(workerId)?.activeJobs ?? [])];
      const active = jobs.filter((job) => job.spec.queue === queue).length;
      assert(count === active, 'J10 active attempts are counted by queue', () => `${queue} on ${workerId}`);
      counted += count;
    }
  }
  const { assigned, running } = state.jobs.counts();
  assert(
    counted === assigned + running - state.parents.running.size,
    'J10 all active attempts are counted by queue',
    () => `${counted}`,
  );
}

function checkPod(state: JobsState, { workerId, pod, activeJobs }: WorkerEntry): void {
  if (pod === undefined) return;
  const isRunning = pod.claimedBy !== undefined && pod.endedAtMs === undefined;
  assert(activeJobs.size === (isRunning ? 1 : 0), 'J2 a pod has its attempt from its claim to its end', () => workerId);
  const isAwaited = state.jobs.peek(pod.jobId)?.activeAttempt?.pod?.name === workerId;
  assert(pod.claimedBy !== undefined || isAwaited, 'J8 an unclaimed pod ends with its attempt', () => workerId);
}

function checkScheduling({ workerId, scheduled }: WorkerEntry): void {
  const { scheduling, evictAtMs, reason } = scheduled;
  const isPlain = evictAtMs === undefined && scheduled.incarnation === undefined && reason === '';
  assert(scheduling !== 'active' || isPlain, 'an active worker has nothing more to say', () => workerId);
  assert(scheduling === 'draining' || evictAtMs === undefined, 'only a draining worker is evicted', () => workerId);
}

function checkReadyIndex(state: JobsState): void {
  let count = 0;
  let previous: { readonly classKey: string; readonly job: JobEntry } | undefined;
  for (const [classKey, job] of state.jobs.ready.entries()) {
    const { jobId } = job;
    const isIn = job.state === 'ready' && !state.queues.isParked(job) && job.classKey === classKey;
    assert(isIn, 'J6 ready jobs are in their class', () => jobId);
    const inOrder = previous?.classKey !== classKey || isAssignedFirst(previous.job, job);
    assert(inOrder, 'J6 ready jobs are in order', () => jobId);
    previous = { classKey, job };
    count += 1;
  }
  state.jobs.ready.check();
  const ready = state.jobs.ready.size;
  let withheld = 0;
  for (const queue of state.queues.entries()) withheld += countWithheld(state, queue);
  assert(
    count === ready && ready + withheld === state.jobs.counts().ready,
    'J6 all ready jobs are indexed',
    () => `${count}`,
  );
}

function checkFinished(state: JobsState): void {
  const { finished, deadLetters } = state.jobs.finishedJobs;
  let count = 0;
  for (const jobs of [finished, deadLetters]) {
    let units = 0;
    let previous = 0;
    for (const job of jobs.values()) {
      assert(FINAL_JOB_STATES.has(job.state), 'J7 finished jobs are final', () => job.jobId);
      assert(isDeadLetter(job) === (jobs === deadLetters), 'J7 dead letters are apart', () => job.jobId);
      assert(job.finishedOrder > previous, 'J7 finished jobs are in order', () => job.jobId);
      previous = job.finishedOrder;
      units += job.textUnits;
      count += 1;
    }
    assert(units === jobs.textUnits, 'J7 text of finished jobs is counted', () => `${units}`);
  }
  let deadLettersOfQueues = 0;
  for (const queue of state.queues.entries()) deadLettersOfQueues += queue.deadLetters;
  assert(deadLettersOfQueues === deadLetters.size, 'J7 dead letters are counted by queue');
  const { succeeded, failed, cancelled, expired } = state.jobs.counts();
  assert(count === succeeded + failed + cancelled + expired, 'J7 all finished jobs are in the queue', () => `${count}`);
}

function checkBounds(state: JobsState): void {
  const { options, jobs, workers, keys, nodes } = state;
  const { finished, deadLetters } = jobs.finishedJobs;
  assert(finished.size <= options.maxFinishedJobs, 'J8 finished jobs are bounded');
  assert(finished.textUnits <= options.maxFinishedTextUnits, 'J8 text of finished jobs is bounded');
  assert(deadLetters.size <= options.maxDeadLetters, 'J8 dead letters are bounded');
  assert(deadLetters.textUnits <= options.maxDeadLetterTextUnits, 'J8 text of dead letters is bounded');
  assert(state.queues.setupCount <= options.maxQueues, 'J8 queues are bounded');
  assert(state.staged.jobCount <= options.maxStagedJobs, 'J8 staged jobs are bounded');
  const isLosingAttempts = state.sweeps.all().some(({ action }) => action === 'loseAttempts');
  assert(workers.offlineCount <= options.maxOfflineWorkers || isLosingAttempts, 'J8 offline workers are bounded');
  assert(Math.max(...keys.earlier.sizes) <= options.maxIdempotencyKeys, 'J8 idempotency keys are bounded');
  assert(keys.pools.generated.size <= Math.max(1, options.maxIdempotencyKeys), 'J8 generated keys are bounded');
  assert(keys.pools.user.size <= Math.max(1, options.maxUserKeys), "J8 users' keys are bounded");
  assert(nodes.size <= options.maxNodes, 'J8 nodes are bounded');
  assert(state.writes.size <= options.maxWrites, 'J8 remembered writes are bounded');
  assert(state.writes.answerLength <= options.maxWriteAnswerUnits, 'J8 answers of writes are bounded');
  state.sessions.check();
  for (const job of jobs.values()) {
    assert(job.attempts.length <= MAX_KEPT_ATTEMPTS, 'J8 kept attempts are bounded', () => job.jobId);
  }
}
