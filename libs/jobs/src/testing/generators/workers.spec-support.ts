import type { AttemptEnd } from '../../model/records/jobs/job.js';
import { offerLabels } from '../../model/records/workers/resources.js';
import { featureLabels } from '../../services/placement/worker-features.js';
import type { WorkerRecord } from '../../model/records/workers/worker.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import type { AttemptRef, AttemptReport, ProposedAssignment } from '../../model/commands/commands.js';
import type { JobsView } from '../../state-machine/state-machine-port.js';
import { anEnd, aWorker } from '../machine.spec-support.js';
import { idOf, seenRevision, someJob, someLabels, uses, WORKERS } from './situation.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';

/** The internal labels of a current agent. An older agent has none of them. */
const CURRENT_AGENT = {
  [CHILD_JOBS_LABEL]: '',
  ...offerLabels({ cpu: 2, gpu: 2 }),
  ...featureLabels(['params', 'prefetch', 'snoozing']),
};

const RESULTS = ['{"rows": 2, "files": ["a", "b"]}', '{"rows": 0, "files": []}', '{"rows": 3, "files": 7}', 'r', ''];

export const WORKER_GENERATORS: Generators<
  | 'openAgentSession'
  | 'closeWorker'
  | 'setWorkerScheduling'
  | 'evictWorker'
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
  const { dice, nowMs } = situation;
  return {
    ...ref,
    startedAtMs: dice.chance(0.7) ? nowMs - 10 : undefined,
    finishedAtMs: dice.chance(0.5) ? nowMs : undefined,
    end: dice.chance(0.75) ? someEnd(situation) : undefined,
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
  });
}
