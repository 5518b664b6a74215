import { isDeepStrictEqual } from 'node:util';
import { assert, TypedError } from '@synod/base';
import { workerDescriptionFromHello } from '@synod/contracts';
import { awaitedEntry, FINAL_JOB_STATES, workerFits } from '@synod/jobs';
import type { AwaitedRun, Command, JobRecord } from '@synod/jobs';
import { proposalFor, SUCCESS } from '../cluster/assignments.js';
import type { Cluster } from '../cluster/cluster.js';
import { callRpc, received } from '../cluster/rpcs.js';
import { capableWorker, jobsInState, LAUNCHER, WORKERS } from '../world.js';

/** No log leaves so much work. More rounds mean that jobs go round in circles. */
const MAX_ROUNDS = 10_000;
/**
 * From this round on, time passes by whole days. A job may sleep for a year, while the short timeout of a wait for that
 * job's day keeps starting again.
 */
const FIRST_ROUND_OF_DAYS = 1_000;
const DAY_MS = 86_400_000;
const PLENTY_BYTES = 2 ** 34;

/**
 * Ends a log. It lifts every pause and limit, and then runs all jobs, lets time pass and sends the signals and
 * messages that jobs wait for. Throws if a job is left.
 */
export async function drain(cluster: Cluster): Promise<void> {
  cluster.step = { atMs: Math.max(cluster.step.atMs, cluster.machine.timeMs) };
  for (const command of commandsThatClearTheWay(cluster)) await proposeUntilAccepted(cluster, command);
  for (let round = 0; await makeProgress(cluster, leastPauseIn(round, cluster)); round += 1) {
    assert(round < MAX_ROUNDS, 'draining comes to an end', () => describeUnfinished(cluster));
  }
  assert(unfinishedCount(cluster) === 0, 'no job is stuck after draining', () => describeUnfinished(cluster));
  cluster.valueObjects.checkNothingIsLeft(cluster.machine);
  cluster.restartTwin();
}

function unfinishedCount({ machine }: Cluster): number {
  const { waiting, ready, assigned, running } = machine.counts();
  return waiting + ready + assigned + running;
}

/** Values don't age by steps of a day, so those steps end with the last job. */
function leastPauseIn(round: number, cluster: Cluster): number {
  return round < FIRST_ROUND_OF_DAYS || unfinishedCount(cluster) === 0 ? 0 : DAY_MS;
}

/** A worker whose earlier attempts are still being lost has to connect again, as real workers do. */
async function proposeUntilAccepted(cluster: Cluster, command: Command): Promise<void> {
  for (let tries = 0; ; tries += 1) {
    const reply = await cluster.propose(command);
    if (reply.type !== 'refused' || reply.refusal.code !== 'workerClosing') return;
    assert(tries < MAX_ROUNDS, 'an offline worker can come back');
  }
}

function* commandsThatClearTheWay({ machine, maxFeatureLevel }: Cluster): Generator<Command> {
  yield { type: 'setFeatureLevel', level: maxFeatureLevel };
  yield { type: 'setBacklogBudget', budgetBytes: PLENTY_BYTES };
  yield { type: 'setMemoryLimits', limits: [{ memberId: 'c1', totalBytes: PLENTY_BYTES, heapBytes: PLENTY_BYTES }] };
  for (const { name } of machine.limits.all()) yield { type: 'deleteLimit', name, force: true };
  for (const { queue } of machine.queues()) {
    for (const limitKey of [...machine.queueKeys.configured(queue)]) yield { type: 'resetQueueKey', queue, limitKey };
    yield { type: 'resetQueue', queue, ifRevision: undefined };
  }
  for (const workerId of [LAUNCHER, ...machine.claimedPods().map((pod) => pod.workerId)]) {
    yield { type: 'closeWorker', workerId, incarnation: machine.worker(workerId)?.incarnation ?? 1, cause: 'left' };
  }
  for (const workerId of WORKERS) {
    const incarnation = (machine.worker(workerId)?.incarnation ?? 0) + 1;
    const worker = workerDescriptionFromHello(received('Hello', { ...capableWorker(workerId), incarnation }));
    yield { type: 'openAgentSession', worker, held: [] };
    yield {
      type: 'setWorkerScheduling',
      workerId,
      scheduling: 'active',
      evictAtMs: undefined,
      incarnation: undefined,
      reason: '',
    };
  }
}

/** Does the first thing that can move a job on. Returns false if there is none. */
async function makeProgress(cluster: Cluster, leastPauseMs: number): Promise<boolean> {
  return (
    (await release(cluster)) ||
    (await advanceTime(cluster, cluster.step.atMs)) ||
    (await finishAttempts(cluster)) ||
    (await assignReadyJobs(cluster)) ||
    (await cancelBroadcastWithoutWorker(cluster)) ||
    (await overrideEndlessWait(cluster)) ||
    (leastPauseMs === 0 && (await advanceTime(cluster, Infinity))) ||
    (await sendSignal(cluster)) ||
    (await sendMessage(cluster)) ||
    (await cancelSelectOfEndedSignal(cluster)) ||
    // Steps of a day come last, because they never end a value's retention, which would stay due forever.
    (await advanceTime(cluster, Infinity, leastPauseMs))
  );
}

async function release(cluster: Cluster): Promise<boolean> {
  const { hold } = cluster.machine;
  if (hold === undefined) return false;
  cluster.step = { atMs: Math.max(cluster.step.atMs, hold.restoredAtMs + hold.lostAfterMs) };
  await cluster.propose({ type: 'release', decidedAtMs: cluster.step.atMs });
  return true;
}

async function finishAttempts(cluster: Cluster): Promise<boolean> {
  const { machine, step } = cluster;
  // A worker's load also counts the attempts that it has abandoned, which only a later sweep ends.
  const worker = machine.workers().find(({ workerId }) => machine.activeAttempts(workerId).length > 0);
  if (worker === undefined) return false;
  const { workerId, incarnation } = worker;
  const reports = machine.activeAttempts(workerId).map(({ jobId, attempt, fencingToken }) => ({
    jobId,
    attempt,
    fencingToken,
    startedAtMs: step.atMs,
    finishedAtMs: step.atMs,
    end: SUCCESS,
  }));
  await cluster.propose({ type: 'reportAttempts', workerId, incarnation, reports });
  return true;
}

async function advanceTime(cluster: Cluster, untilMs: number, leastPauseMs = 0): Promise<boolean> {
  const dueMs = cluster.machine.nextDueMs;
  if (dueMs === undefined || dueMs > untilMs) return false;
  cluster.step = { atMs: Math.max(cluster.step.atMs + leastPauseMs, dueMs) };
  await cluster.propose({ type: 'advanceTime' });
  return true;
}

/** Assigns only the jobs that the planner would be offered. Jobs that no worker could ever run are cancelled. */
async function assignReadyJobs(cluster: Cluster): Promise<boolean> {
  const { machine } = cluster;
  const commands = [...machine.readyClasses()].flatMap((ready): Command[] => {
    const jobs = [...ready.jobs()];
    const worker = machine
      .workers()
      .find((candidate) => candidate.workerId !== LAUNCHER && workerFits(candidate, ready));
    if (worker === undefined) return jobs.map(({ jobId }) => ({ type: 'cancelJob', jobId, reason: 'no worker fits' }));
    const assignments = jobs.map(({ jobId, revision }) => ({ jobId, jobRevision: revision, ...proposalFor(worker) }));
    return assignments.length === 0 ? [] : [{ type: 'assignJobs', assignments }];
  });
  const before = machine.counts();
  const replies = await Promise.all(commands.map((command) => cluster.propose(command)));
  // The counts stay the same if a cancelled task of an array makes way for the next one.
  const hasCancelled = commands.some(({ type }, index) => type === 'cancelJob' && replies[index]?.type !== 'refused');
  return hasCancelled || !isDeepStrictEqual(machine.counts(), before);
}

/** A broadcast that waits for a worker keeps looking for one, however much time passes. */
async function cancelBroadcastWithoutWorker(cluster: Cluster): Promise<boolean> {
  const workers = cluster.machine.workers().filter(({ workerId }) => workerId !== LAUNCHER);
  const broadcast = unfinishedJobs(cluster).find(
    ({ spec, parts, cancelRequested }) =>
      spec.broadcast && parts?.size === 0 && !cancelRequested && !workers.some((worker) => workerFits(worker, spec)),
  );
  if (broadcast === undefined) return false;
  await cluster.propose({ type: 'cancelJob', jobId: broadcast.jobId, reason: 'no worker fits' });
  return true;
}

/** A signal also ends the wait for a run of a schedule, which never comes while the log is drained. */
async function sendSignal(cluster: Cluster): Promise<boolean> {
  for (const job of unfinishedJobs(cluster)) {
    const target = signalTargetOf(job);
    if (target === undefined) continue;
    try {
      await callRpc(cluster.rpcs, 'signalJob', { jobId: target });
      return true;
    } catch (error) {
      cluster.throwIfFailed();
      if (!(error instanceof TypedError)) throw error;
    }
  }
  return false;
}

function signalTargetOf({ jobId, waitReason, journal }: JobRecord): string | undefined {
  const wait = awaitedEntry(journal);
  if (waitReason === 'select') return wait?.signals && `${jobId}.${wait.signals[0]}`;
  if (waitReason !== 'signal' && waitReason !== 'scheduleRun') return undefined;
  return wait === undefined ? jobId : `${jobId}.${wait.name}`;
}

/**
 * Signals a wait for a day that has no timeout, whether the step itself waits or holds later steps back. That has to come
 * before time passes, because the timeouts of a backfill start again for as long as its upstream waits. A day that has
 * succeeded gets no signal, so that a lost wake-up shows.
 */
async function overrideEndlessWait(cluster: Cluster): Promise<boolean> {
  const { machine, rpcs } = cluster;
  const isOpen = ({ scheduleId, date }: AwaitedRun) => machine.scheduleDay(scheduleId, date).status !== 'succeeded';
  for (const job of unfinishedJobs(cluster)) {
    // A workflow that was cancelled or has failed refuses signals. A later log entry ends its held-back steps.
    if (job.cancelRequested || job.parts?.failure) continue;
    const held = machine.heldBackBy(job);
    const isHeld = held !== undefined && held.untilMs === undefined && isOpen(held);
    const awaited = job.waitReason === 'scheduleRun' && !job.waitsUntilMs ? job.part?.awaited : undefined;
    if (!isHeld && (awaited === undefined || !isOpen(awaited))) continue;
    await callRpc(rpcs, 'signalJob', { jobId: isHeld ? `${job.jobId}.${held.wait}` : job.jobId });
    return true;
  }
  return false;
}

async function sendMessage(cluster: Cluster): Promise<boolean> {
  const job = unfinishedJobs(cluster).find(
    ({ waitReason, journal }) => waitReason === 'message' || awaitedEntry(journal)?.topics !== undefined,
  );
  if (job === undefined) return false;
  const { jobId, journal } = job;
  const topic = awaitedEntry(journal)?.topics?.[0] ?? 'any';
  await callRpc(cluster.rpcs, 'sendMessage', { jobId, topic });
  return true;
}

/** Unlike a real handler, the fuzzer may open a select and a wait for the same signal, whose timeout then ends the name. */
async function cancelSelectOfEndedSignal(cluster: Cluster): Promise<boolean> {
  const job = unfinishedJobs(cluster).find(({ journal }) => {
    const signalName = awaitedEntry(journal)?.signals?.[0];
    return journal?.entries.some(({ name, kind }) => kind === 'signal' && name === signalName);
  });
  if (job === undefined) return false;
  await cluster.propose({ type: 'cancelJob', jobId: job.jobId, reason: 'its signal cannot come', force: true });
  return true;
}

function unfinishedJobs({ machine }: Cluster): readonly JobRecord[] {
  return jobsInState(machine).filter(({ state }) => !FINAL_JOB_STATES.has(state));
}

function describeUnfinished(cluster: Cluster): string {
  return unfinishedJobs(cluster)
    .map(({ jobId, spec, state, waitReason = '' }) => `${spec.task.kind} ${jobId} is ${state} ${waitReason}`.trim())
    .join(', ');
}
