import { attemptReportsFromWire, fencingTokenToString, workerDescriptionFromHello } from '@synod/contracts';
import { JournalWriter, supportedReports } from '@synod/coordinator';
import { isSchedulable, PLACEMENT_POLICIES } from '@synod/jobs';
import type { AttemptRef, JobRecord, JobsView, WorkerRecord } from '@synod/jobs';
import { proposalFor, SUCCESS } from '../cluster/assignments.js';
import type { Cluster } from '../cluster/cluster.js';
import { received } from '../cluster/rpcs.js';
import { drawMessage } from '../drawing/draw-message.js';
import type { Message } from '../drawing/draw-message.js';
import { idOf, someJob } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { capableWorker, COORDINATORS, LAUNCHER, TOKENS, WORKERS } from '../world.js';
import { action, commandAction, ifAnyJob } from './action-type.js';
import type { ActionTypes } from './action-type.js';

/**
 * Names an attempt without its fencing token, which changes when a script is shrunk. Without a number, it is the job's
 * latest attempt.
 */
interface AttemptName {
  readonly jobId?: string;
  readonly attempt?: number | undefined;
}

export const WORKER_ACTIONS: ActionTypes = {
  openSession: action({
    weight: ({ view }) => (WORKERS.some((id) => view.worker(id)?.state !== 'online') ? 10 : 0.7),
    draw(situation) {
      const { dice, view, isCrowded } = situation;
      const workerId =
        dice.pickIfAny(WORKERS.filter((id) => view.worker(id)?.state !== 'online')) ?? dice.pick(WORKERS);
      // Now and then, a worker lacks one of its abilities.
      const capable = capableWorker(workerId);
      const lacked = dice.pick(['prefetch', 'recalls', undefined]);
      const features = capable.features.filter((feature) => feature !== lacked);
      const abilities = Object.entries({ ...capable, features }).filter(() => dice.chance(0.97));
      const hello = {
        ...Object.fromEntries(abilities),
        workerId,
        incarnation: Math.max(1, (view.worker(workerId)?.incarnation ?? 0) + dice.pick([0, 0, 1, 1, 1, -1])),
        capacity: isCrowded ? dice.integer(10, 60) : dice.integer(1, 4),
        version: dice.pick(['0.3.0', '0.4.0']),
        host: 'host',
        ...(dice.chance(0.15) && { keep: { succeeded: { maxJobs: 2 }, failed: { forMs: 0 } } }),
      };
      const held: AttemptName[] = dice.subset(view.activeAttempts(workerId)).map(({ jobId }) => ({ jobId }));
      const stopped = dice.chance(0.3) ? dice.subset(held) : undefined;
      return {
        hello,
        held,
        stopped,
        tokenId: dice.chance(0.1) ? dice.pick(TOKENS) : undefined,
        drains: dice.chance(0.05),
      };
    },
    run(cluster, { hello, held, stopped = [], tokenId, drains }) {
      const token = cluster.machine.access.tokens().find((candidate) => candidate.tokenId === tokenId);
      const worker = {
        ...workerDescriptionFromHello(received('Hello', hello)),
        ...(token && { token: { tokenId: token.tokenId, queues: token.queues } }),
      };
      const stoppedHandlers = stopped
        .flatMap((name) => refOf(cluster, name) ?? [])
        .map(({ jobId, attempt }) => ({ jobId, attempt, steps: ['book'] }));
      return cluster.propose({
        type: 'openAgentSession',
        worker,
        held: held.flatMap((name) => refOf(cluster, name) ?? []),
        ...(stoppedHandlers.length > 0 && { stoppedHandlers }),
        ...(drains && { drainingReason: 'its capacity is set to 0' }),
      });
    },
  }),

  /** An attempt times out, and its handler goes on. The worker's other stopped handlers have returned. */
  ignoreSignal: action({
    weight: ifAnyJob(mayHaveSuccessor, 4),
    draw: (situation) => ({ jobId: idOf(someJob(situation, mayHaveSuccessor)) }),
    async run(cluster, { jobId }) {
      const ref = refOf(cluster, { jobId });
      const workerId = cluster.findJob(jobId)?.attempts.at(-1)?.workerId ?? '';
      if (ref === undefined || !WORKERS.some((id) => id === workerId)) return;
      const incarnation = cluster.machine.worker(workerId)?.incarnation ?? 1;
      const worker = workerDescriptionFromHello(received('Hello', { ...capableWorker(workerId), incarnation }));
      const stoppedHandlers = [{ jobId, attempt: ref.attempt, steps: [] }];
      const end = { ...SUCCESS, outcome: 'timedOut', exitCode: undefined } as const;
      const reports = [{ ...ref, startedAtMs: undefined, finishedAtMs: undefined, end }];
      await Promise.all([
        cluster.propose({ type: 'openAgentSession', worker, held: [], stoppedHandlers }),
        cluster.propose({ type: 'reportAttempts', workerId, incarnation, reports }),
      ]);
    },
  }),

  closeWorker: commandAction(0.7, ({ dice, view }) => {
    const workerId = dice.pick([...WORKERS, ...WORKERS, LAUNCHER, ...view.claimedPods().map((pod) => pod.workerId)]);
    const incarnation = Math.max(0, (view.worker(workerId)?.incarnation ?? 1) - (dice.chance(0.1) ? 1 : 0));
    return { type: 'closeWorker', workerId, incarnation, cause: dice.pick(['left', 'lost', 'guardEnded'] as const) };
  }),

  setWorkerScheduling: commandAction(
    ({ view }) => (view.workers().some(({ scheduling }) => scheduling !== 'active') ? 4 : 0.7),
    ({ dice, view, nowMs }) => {
      const workerId = dice.pick(WORKERS);
      return {
        type: 'setWorkerScheduling',
        workerId,
        scheduling: dice.pick(['active', 'active', 'active', 'draining', 'draining', 'cordoned'] as const),
        evictAtMs: dice.pick([undefined, nowMs - 1_000, nowMs + 100]),
        incarnation: dice.chance(0.3) ? view.worker(workerId)?.incarnation : undefined,
        reason: dice.pick(['', 'new kernel']),
      };
    },
  ),

  evictWorker: commandAction(
    ({ view }) => (view.workers().some(isDrainingWithAttempts) ? 5 : 0.1),
    (situation) => ({ type: 'evictWorker', workerId: someWorker(situation, isDrainingWithAttempts) }),
  ),

  setWorkerHolds: commandAction(0.5, (situation) => {
    const { dice, nowMs } = situation;
    const holds = dice.subset(WORKERS).map((workerId) => ({
      workerId,
      jobId: idOf(someJob(situation, isReady)),
      sinceMs: nowMs,
      occupants: dice.integer(0, 2),
      stallTimeoutMs: 500,
      stallsAtMs: nowMs + 500,
      freeAtMs: dice.pick([undefined, nowMs + 200]),
    }));
    return { type: 'setWorkerHolds', holds };
  }),

  assignJobs: action({
    weight: ({ view }) => (view.readyCount() > 0 ? 20 : 0.5),
    draw(situation) {
      const { dice, isCrowded } = situation;
      const assignments = dice.list(1, isCrowded ? 40 : 3, () => ({
        jobId: idOf(someJob(situation, isReady)),
        workerId: someWorker(situation, isSchedulable),
        policy: dice.chance(0.1) ? dice.pick(PLACEMENT_POLICIES) : undefined,
      }));
      return { assignments };
    },
    run(cluster, input) {
      const { machine } = cluster;
      const assignments = input.assignments.flatMap(({ jobId, workerId, policy }) => {
        const worker = machine.worker(workerId);
        if (worker === undefined) return [];
        const jobRevision = machine.job(jobId)?.revision ?? 1;
        return { jobId, jobRevision, ...proposalFor(worker, policy) };
      });
      return cluster.propose({ type: 'assignJobs', assignments });
    },
  }),

  reportAttempts: action({
    weight: ({ view, isCrowded }) => (activeCount(view) > (isCrowded ? 20 : 0) ? 18 : 2),
    draw(situation) {
      const { dice, view } = situation;
      const workerId = someWorker(situation, ({ activeAttempts }) => activeAttempts > 0);
      const names: AttemptName[] = view
        .activeAttempts(workerId)
        .filter(() => dice.chance(0.6))
        .map(({ jobId }) => ({ jobId }));
      if (names.length === 0 || dice.chance(0.1)) names.push(anyAttempt(situation));
      const reports = names.map((name) => someReport(situation, name));
      return { workerId, undeliveredBy: dice.chance(0.02) ? dice.pick(COORDINATORS) : undefined, request: { reports } };
    },
    run(cluster, { workerId, undeliveredBy, request }) {
      const wires = (request.reports ?? []).flatMap((report) => withToken(cluster, report) ?? []);
      const read = attemptReportsFromWire(received('Reports', { reports: wires }).reports, 'reports');
      const reports = supportedReports(read, cluster.machine.featureLevel).map((report) =>
        undeliveredBy !== undefined && report.end?.outcome === 'lost' ? { ...report, undeliveredBy } : report,
      );
      const incarnation = cluster.machine.worker(workerId)?.incarnation ?? 1;
      return cluster.propose({ type: 'reportAttempts', workerId, incarnation, reports });
    },
  }),

  writeJournal: action({
    weight: ifAnyJob(runsHandler, 20),
    draw(situation) {
      const job = someJob(situation, runsHandler);
      const attempt: AttemptName = situation.dice.chance(0.95) ? { jobId: idOf(job) } : anyAttempt(situation);
      const writes = situation.dice.list(1, 2, () => ({ ...someWrite(situation, job), attempt }));
      return { workerId: job?.attempts.at(-1)?.workerId ?? WORKERS[0], request: { writes } };
    },
    run: (cluster, { workerId, request }) => writeJournal(cluster, workerId, request.writes ?? []),
  }),

  loseAttempts: action({
    weight: 1,
    draw: (situation) => ({ attempts: situation.dice.list(1, 2, () => anyAttempt(situation)) }),
    run(cluster, input) {
      const attempts = input.attempts.flatMap((name) => refOf(cluster, name) ?? []);
      return cluster.propose({ type: 'loseAttempts', attempts, reason: 'no heartbeat' });
    },
  }),
};

/** Sends writes through the coordinator's validation, as the session of a worker does. */
export async function writeJournal(
  cluster: Cluster,
  workerId: string,
  drawn: readonly { readonly attempt?: AttemptName }[],
): Promise<void> {
  const worker = cluster.machine.worker(workerId);
  if (worker === undefined) return;
  const writes = drawn.map((write) => ({ ...write, attempt: withToken(cluster, write.attempt ?? {}) }));
  const writer = new JournalWriter({ view: cluster.machine, propose: (command) => cluster.propose(command) });
  Array.from(await writer.write(worker, received('JournalWrites', { writes }).writes));
}

/** Draws a write. It often goes on with an entry of the job's journal, as a handler would. */
function someWrite(situation: Situation, job: JobRecord | undefined): Message {
  const { dice } = situation;
  const entry = dice.chance(0.5) ? dice.pickIfAny(job?.journal?.entries ?? []) : undefined;
  if (entry?.state === 'failed' && !entry.caught) return { name: entry.name, caught: true };
  if (entry?.state === 'waiting' && entry.kind === 'receive') {
    return { name: entry.name, receive: drawMessage(situation, 'Receive') };
  }
  if (entry?.state === 'waiting' && entry.tries !== undefined) {
    return { name: entry.name, step: { ...drawMessage(situation, 'StepOutcome'), tries: entry.tries + 1 } };
  }
  return drawMessage(situation, 'JournalWrite');
}

/** Draws a report. An attempt whose journal has an open wait usually suspends itself, as a handler would. */
function someReport(situation: Situation, name: AttemptName): Message & AttemptName {
  const { attempt: _attempt, fencingToken: _token, ...report } = drawMessage(situation, 'AttemptReport');
  const entries = situation.view.job(name.jobId ?? '')?.journal?.entries ?? [];
  const wait = situation.dice.pickIfAny(entries.filter(({ state }) => state === 'waiting'));
  if (wait === undefined || situation.dice.chance(0.25)) return { ...report, ...name };
  return { ...report, ...name, end: { outcome: 'ATTEMPT_STATE_FAILED', suspendedOn: wait.name } };
}

/** Picks an attempt of any job, whether or not the attempt has finished. */
function anyAttempt(situation: Situation): AttemptName {
  const job = someJob(situation, ({ attempts }) => attempts.length > 0);
  return { jobId: idOf(job), attempt: situation.dice.pickIfAny(job?.attempts ?? [])?.attempt };
}

function refOf(cluster: Cluster, { jobId = '', attempt }: AttemptName): AttemptRef | undefined {
  const found = cluster.findJob(jobId)?.attempts.findLast((it) => attempt === undefined || it.attempt === attempt);
  return found && { jobId, attempt: found.attempt, fencingToken: found.fencingToken };
}

/** Completes a message that names an attempt. Returns undefined if there is no such attempt. */
function withToken(cluster: Cluster, message: AttemptName): object | undefined {
  const ref = refOf(cluster, message);
  return ref && { ...message, ...ref, fencingToken: fencingTokenToString(ref.fencingToken) };
}

/** Picks the id of a worker, usually one that `suits`. */
function someWorker({ dice, view }: Situation, suits: (worker: WorkerRecord) => boolean): string {
  const suitable = dice.chance(0.9)
    ? dice.pickIfAny([...view.workers(), ...view.claimedPods()].filter(suits))
    : undefined;
  return suitable?.workerId ?? dice.pick(WORKERS);
}

function activeCount(view: JobsView): number {
  return view.workers().reduce((sum, { activeAttempts }) => sum + activeAttempts, 0);
}

function isDrainingWithAttempts({ scheduling, activeAttempts }: WorkerRecord): boolean {
  return scheduling === 'draining' && activeAttempts > 0;
}

function isReady({ state }: JobRecord): boolean {
  return state === 'ready';
}

function runsHandler({ state, spec, parts }: JobRecord): boolean {
  return (state === 'assigned' || state === 'running') && spec.task.kind === 'handler' && parts === undefined;
}

function mayHaveSuccessor({ attempts, spec, part, calledBy, firing }: JobRecord): boolean {
  const isActive = attempts.length > 0 && attempts.at(-1)?.end === undefined;
  return isActive && (spec.uniqueKey ?? part ?? calledBy ?? firing) !== undefined;
}
