import type { AttemptEnd, RetryAdvice, RetryPolicy } from '../../model/records/jobs/job.js';
import { QUEUE_TURNS_LEVEL } from '../../model/records/feature-levels.js';
import { SECRETS_LABELS } from '../../model/records/secrets/secrets.js';
import { offerLabels } from '../../model/records/workers/resources.js';
import { featureLabels } from '../../services/placement/worker-features.js';
import type { WorkerRecord } from '../../model/records/workers/worker.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import type { AttemptRef, AttemptReport, ProposedAssignment } from '../../model/commands/commands.js';
import type { JobsView } from '../../state-machine/state-machine-port.js';
import { anEnd, aWorker } from '../machine.spec-support.js';
import { someSuspension } from './journals.spec-support.js';
import { idOf, seenRevision, someJob, someLabels, uses, WORKERS } from './situation.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';

/** The internal labels of a current agent. An older agent has none of them. */
const CURRENT_AGENT = {
  [CHILD_JOBS_LABEL]: '',
  ...SECRETS_LABELS,
  ...offerLabels({ cpu: 2, gpu: 2 }),
  ...featureLabels(['scripts', 'params', 'webhooks', 'prefetch', 'files', 'fetch', 'containers', 'snoozing']),
  ...featureLabels(['journals', 'journalsV2', 'journalsV3']),
};

const RESULTS = ['{"rows": 2, "files": ["a", "b"]}', '{"rows": 0, "files": []}', '{"rows": 3, "files": 7}', 'r', ''];

export const WORKER_GENERATORS: Generators<
  | 'openAgentSession'
  | 'closeWorker'
  | 'setWorkerScheduling'
  | 'evictWorker'
  | 'setWorkerHolds'
  | 'assignJobs'
  | 'reportAttempts'
  | 'loseAttempts'
> = {
  openAgentSession: (situation) => {
    const { dice, view } = situation;
    const workerId = dice.pick(WORKERS);
    const known = view.worker(workerId)?.incarnation ?? 1;
    const worker = aWorker(workerId, {
      incarnation: Math.max(0, known + dice.pick([0, 0, 0, 0, 1, 1, -1])),
      // The capacity is sometimes less than the number of attempts that the worker holds.
      capacity: dice.integer(1, 5),
      runsExec: dice.chance(0.95),
      runsHttp: dice.chance(0.9),
      handlers: dice.chance(0.9) ? ['mail'] : [],
      labels: {
        ...someLabels(situation),
        ...(dice.chance(0.95) && CURRENT_AGENT),
        ...(uses(situation, 17, 0.8) && featureLabels(['recalls'])),
        ...(workerId === 'w2' && view.featureLevel >= QUEUE_TURNS_LEVEL && { 'celery.queue/default': 'default' }),
      },
      version: `1.${dice.integer(0, 2)}`,
    });
    return { type: 'openAgentSession', worker, held: dice.subset(view.activeAttempts(workerId)).map(refOf) };
  },

  closeWorker: (situation) => {
    const { dice, view } = situation;
    const workerId = dice.pick(WORKERS);
    const incarnation = seenRevision(situation, view.worker(workerId)?.incarnation);
    return { type: 'closeWorker', workerId, incarnation, cause: dice.pick(['left', 'lost', 'guardEnded']) };
  },

  setWorkerScheduling: (situation) => {
    const { dice, view, nowMs } = situation;
    const scheduling = dice.pick(['active', 'active', 'active', 'draining', 'draining', 'cordoned']);
    const workerId = someWorker(situation, (worker) =>
      scheduling === 'active' ? worker.scheduling !== 'active' : worker.activeAttempts > 0,
    );
    return {
      type: 'setWorkerScheduling',
      workerId,
      scheduling,
      evictAtMs: dice.pick([undefined, nowMs - 1_000, nowMs - 1_000, nowMs + 100]),
      incarnation: dice.chance(0.3) ? seenRevision(situation, view.worker(workerId)?.incarnation) : undefined,
      reason: dice.pick(['', 'nëw kernel']),
    };
  },

  evictWorker: (situation) => ({
    type: 'evictWorker',
    workerId: someWorker(situation, (worker) => isDueForEviction(situation.view, worker)),
  }),

  setWorkerHolds: (situation) => {
    const { dice, nowMs } = situation;
    const holds = dice.subset(WORKERS.slice(0, 2)).map((workerId) => ({
      workerId,
      jobId: idOf(
        situation,
        someJob(situation, ({ state }) => state === 'ready'),
      ),
      sinceMs: nowMs,
      occupants: dice.integer(0, 2),
      stallTimeoutMs: 500,
      stallsAtMs: nowMs + 500,
      freeAtMs: dice.pick([undefined, nowMs + 200]),
    }));
    return { type: 'setWorkerHolds', holds };
  },

  assignJobs: (situation) => ({
    type: 'assignJobs',
    assignments: situation.dice.list(1, 5, () => someAssignment(situation)),
  }),

  reportAttempts: (situation) => {
    const { dice, view } = situation;
    const workerId = someWorker(situation, ({ activeAttempts }) => activeAttempts > 0);
    const refs = view
      .activeAttempts(workerId)
      .filter(() => dice.chance(0.7))
      .map(refOf);
    if (dice.chance(0.2)) refs.push(anyAttempt(situation));
    const incarnation = seenRevision(situation, view.worker(workerId)?.incarnation);
    return { type: 'reportAttempts', workerId, incarnation, reports: refs.map((ref) => someReport(situation, ref)) };
  },

  loseAttempts: (situation) => ({
    type: 'loseAttempts',
    attempts: situation.dice.list(1, 2, () => anyAttempt(situation)),
    reason: 'unheard',
  }),
};

/** Whether the worker's drain deadline has passed, and it still has an attempt that an eviction would stop. */
function isDueForEviction(view: JobsView, { workerId, evictAtMs = Infinity }: WorkerRecord): boolean {
  if (evictAtMs > view.timeMs) return false;
  return view
    .activeAttempts(workerId)
    .some(({ evicting, cancelRequested, spec }) => !evicting && !cancelRequested && spec.mode !== 'atMostOnce');
}

/** Picks the id of a worker, if possible one that `suits`. */
function someWorker({ dice, view }: Situation, suits: (worker: WorkerRecord) => boolean): string {
  const suitable = dice.chance(0.9) ? dice.pick(view.workers().filter(suits)) : undefined;
  return suitable?.workerId ?? dice.pick(WORKERS);
}

function someAssignment(situation: Situation): ProposedAssignment {
  const job = someJob(situation, ({ state }) => state === 'ready');
  const workerId = someWorker(situation, ({ state, scheduling }) => state === 'online' && scheduling === 'active');
  return {
    jobId: idOf(situation, job),
    jobRevision: seenRevision(situation, job?.revision),
    workerId,
    workerIncarnation: situation.view.worker(workerId)?.incarnation ?? 1,
    ...(uses(situation, 10, 0.3) && { prefetch: true }),
  };
}

/** Picks an attempt of any job, whether or not the attempt has finished. */
function anyAttempt(situation: Situation): AttemptRef {
  const job = someJob(situation, ({ attempts }) => attempts.length > 0);
  const { attempt = 1, fencingToken = { generation: 3, counter: 1 } } = situation.dice.pick(job?.attempts ?? []) ?? {};
  return { jobId: idOf(situation, job), attempt, fencingToken };
}

function refOf({ jobId, attempt, fencingToken }: AttemptRef): AttemptRef {
  return { jobId, attempt, fencingToken };
}

function someReport(situation: Situation, ref: AttemptRef): AttemptReport {
  const { dice, view, nowMs } = situation;
  if (view.activeAttempt(ref.jobId)?.prefetched && uses(situation, 17, 0.6)) {
    return { ...ref, startedAtMs: undefined, finishedAtMs: nowMs, end: anEnd('lost', { errorType: 'notStarted' }) };
  }
  return {
    ...ref,
    startedAtMs: dice.chance(0.7) ? nowMs - 10 : undefined,
    finishedAtMs: dice.chance(0.5) ? nowMs : undefined,
    end: dice.chance(0.75) ? (someSuspension(situation, ref.jobId) ?? someEnd(situation)) : undefined,
    ...(uses(situation, 10, 0.1) && { imageDigest: `sha256:${'c'.repeat(64)}` }),
    ...(uses(situation, 13, 0.3) && { causedByHost: true }),
    ...(uses(situation, 13, 0.3) && { retryAdvice: someRetryAdvice(situation) }),
    ...(uses(situation, 14, 0.3) && { restartPayload: 'Mg==' }),
    ...(uses(situation, 13, 0.05) && { undeliveredBy: dice.pick(['c1', 'c2']) }),
  };
}

function someRetryAdvice({ dice }: Situation): RetryAdvice {
  const policy: RetryPolicy = {
    maxAttempts: dice.integer(1, 3),
    backoff: 'fixed',
    initialMs: 50,
    maxMs: 100,
    jitterPercent: 20,
    notRetriedExitCodes: [],
    notRetriedErrors: [],
  };
  return {
    isFinal: dice.chance(0.2),
    isRequested: dice.chance(0.5),
    delayMs: dice.pick([undefined, 0, 100]),
    defaultPolicy: dice.pick([undefined, policy]),
  };
}

function someEnd(situation: Situation): AttemptEnd {
  const { dice } = situation;
  if (uses(situation, 11, 0.1)) return anEnd('failed', { snoozeMs: dice.pick([0, 100]) });
  const outcome = dice.chance(0.5) ? 'succeeded' : dice.pick(['failed', 'failed', 'timedOut', 'cancelled', 'lost']);
  return anEnd(outcome, {
    message: dice.pick(['', 'wäs ist']),
    signal: dice.pick(['', '', 'SIGKILL']),
    result: Buffer.from(dice.pick(RESULTS) ?? '').toString('base64'),
    ...(outcome === 'failed' && uses(situation, 19, 0.3) && { expectedError: true }),
  });
}
