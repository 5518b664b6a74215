import { fencingTokenToString, jobSpecToWire, workerDescriptionFromHello } from '@synod/contracts';
import { JournalWriter } from '@synod/coordinator';
import { workerFits } from '@synod/jobs';
import type { JobRecord, JobsView } from '@synod/jobs';
import { FAILURE, proposalFor } from '../cluster/assignments.js';
import { callRpc, received } from '../cluster/rpcs.js';
import type { Message } from '../drawing/draw-message.js';
import { idOf, isPrefetched, someJob } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { capableWorker, ENTRY_NAMES, KEYS, QUEUES, SCHEDULES, SHORT_HANDLER, SHORT_QUEUE, WORKERS } from '../world.js';
import { action, ifAnyJob, rpcAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';
import { whileThereIsRoom } from './jobs.js';

const GIVEN_BACK = { ...FAILURE, outcome: 'lost', exitCode: undefined, errorType: 'notStarted' } as const;

/** Few random jobs may be prefetched, so these actions create such jobs, and small workers that run nothing else. */
export const RECALL_ACTIONS: ActionTypes = {
  setShortSchedule: rpcAction('setSchedule', 0.3, (situation) => ({
    scheduleId: situation.dice.pick(SCHEDULES),
    spec: {
      timing: { interval: { everyMs: 1_000 } },
      overlap: situation.dice.pick(['OVERLAP_POLICY_ALLOW', 'OVERLAP_POLICY_CANCEL_OTHER']),
      job: { handler: { handler: SHORT_HANDLER }, queue: SHORT_QUEUE, maxLostAttempts: 3 },
    },
  })),

  /** A worker connects with no slot to spare, and gets some new jobs and other ready ones, in their order. */
  prefetchJobs: action({
    weight: whileThereIsRoom(10),
    draw: (situation) => ({
      workerId: situation.dice.pick(WORKERS),
      request: { specs: situation.dice.list(1, 2, () => shortSpec(situation)) },
    }),
    async run(cluster, { workerId, request }) {
      const { machine } = cluster;
      await callRpc(cluster.rpcs, 'submitJobs', request);
      const capable = capableWorker(workerId);
      const hello = {
        ...capable,
        incarnation: machine.worker(workerId)?.incarnation ?? 1,
        capacity: Math.max(1, machine.activeAttempts(workerId).length),
        runsExec: false,
        runsHttp: false,
        handlers: [SHORT_HANDLER],
        features: capable.features.filter((feature) => feature !== 'prefetch'),
      };
      const description = workerDescriptionFromHello(received('Hello', hello));
      await cluster.propose({ type: 'openAgentSession', worker: description, held: refsOf(machine, workerId) });
      const worker = machine.worker(workerId);
      if (worker === undefined) return;
      const assignments = [...machine.readyClasses()]
        .filter((readyClass) => workerFits(worker, readyClass))
        .flatMap((readyClass) => [...readyClass.jobs()])
        .sort((left, right) => (left.jobId < right.jobId ? -1 : 1))
        .map(({ jobId, revision }, index) => ({
          jobId,
          jobRevision: revision,
          ...proposalFor({ ...worker, activeAttempts: worker.activeAttempts + index }),
        }));
      await cluster.propose({ type: 'assignJobs', assignments });
    },
  }),

  /** A worker reports the starts of its first prefetched attempts, and gives the others back. */
  giveBack: action({
    weight: ifAnyJob(isPrefetched, 12),
    draw: (situation) => ({
      workerId: someJob(situation, isPrefetched)?.attempts.at(-1)?.workerId ?? WORKERS[0],
      started: situation.dice.pick([0, 0, 0, 1]),
    }),
    run(cluster, { workerId, started }) {
      const { machine, step } = cluster;
      const reports = refsOf(machine, workerId)
        .filter(({ jobId }) => isPrefetched(machine.job(jobId) as JobRecord))
        .map((ref, index) => ({
          ...ref,
          startedAtMs: index < started ? step.atMs : undefined,
          finishedAtMs: undefined,
          end: index < started ? undefined : GIVEN_BACK,
        }));
      const incarnation = machine.worker(workerId)?.incarnation ?? 1;
      return cluster.propose({ type: 'reportAttempts', workerId, incarnation, reports });
    },
  }),

  pauseShortQueue: rpcAction('pauseQueue', ifAnyJob(isPrefetched, 1), () => ({ queue: SHORT_QUEUE, forMs: 20 })),

  cancelParentOfPrefetchedJob: rpcAction('cancelJob', ifAnyJob(isPrefetchedChild, 2), (situation) => {
    const { parent = '', outerIds = [] } = someJob(situation, isPrefetchedChild)?.part ?? {};
    return { jobId: situation.dice.pick([parent, ...outerIds]) };
  }),

  writeBeforeStart: action({
    weight: ifAnyJob(isPrefetched, 5),
    draw: (situation) => ({ jobId: idOf(someJob(situation, isPrefetched)), name: situation.dice.pick(ENTRY_NAMES) }),
    async run(cluster, { jobId, name }) {
      const { machine } = cluster;
      const active = machine.activeAttempt(jobId);
      const worker = machine.worker(machine.job(jobId)?.attempts.at(-1)?.workerId ?? '');
      if (active === undefined || worker === undefined) return;
      const attempt = { jobId, attempt: active.attempt, fencingToken: fencingTokenToString(active.fencingToken) };
      const { writes } = received('JournalWrites', { writes: [{ attempt, name, step: { beforeStart: true } }] });
      const writer = new JournalWriter({ view: machine, propose: (command) => cluster.propose(command) });
      Array.from(await writer.write(worker, writes));
    },
  }),

  duplicatePrefetchedJob: rpcAction('submitJob', ifAnyJob(isPrefetchedWithKey, 6), (situation) => {
    const job = someJob(situation, isPrefetchedWithKey);
    if (job === undefined) return {};
    const policy = situation.dice.pick(['UNSPECIFIED', 'DROP', 'REPLACE', 'REPLACE', 'CANCEL']);
    return { spec: { ...jobSpecToWire(job.spec), onDuplicate: `DUPLICATE_POLICY_${policy}` } };
  }),
};

function shortSpec({ dice }: Situation): Message {
  const variant = dice.pick<Message>([
    {},
    { array: { size: 3 } },
    { limitKey: dice.pick(KEYS) },
    { cleanUpTimeoutMs: 1_000 },
    { uniqueKey: dice.pick(KEYS), onDuplicate: 'DUPLICATE_POLICY_DROP' },
    { uniqueKey: dice.pick(KEYS), uniqueForMs: 1_000 },
    { uniqueKey: dice.pick(KEYS), onDuplicate: 'DUPLICATE_POLICY_DROP', consumer: true },
  ]);
  const queue = dice.chance(dice.habit('short jobs in other queues', [0, 0, 0.3])) ? dice.pick(QUEUES) : SHORT_QUEUE;
  const spec = { handler: { handler: SHORT_HANDLER }, queue, maxLostAttempts: 3 };
  return dice.chance(0.7) ? { ...spec, ...variant } : shortWorkflow(dice, spec);
}

/** Most of these workflows let their steps be prefetched. The others have a timeout, a limit or a watched step. */
function shortWorkflow(dice: Situation['dice'], job: Message & { readonly queue: string }): Message {
  const { queue } = job;
  const group = { queue, workflow: { steps: ['s0', 's1'].map((name) => ({ name, job })) } };
  const lastStep = dice.pick<Message>([
    { job },
    { job: { ...job, cleanUpTimeoutMs: 1_000 } },
    { job, needs: { s0: 'succeeded' } },
    { job, needs: { s0: 'watched', s1: 'succeeded' } },
    { job, needs: { s0: 'finished' }, always: true },
    { job, items: ['a', 'b'] },
    { job: group },
    { job: { ...group, array: { maxFailed: 1 } }, items: ['a', 'b'] },
  ]);
  const steps = [...group.workflow.steps, { name: 's2', ...lastStep }];
  return { queue, workflow: { steps }, startToCloseTimeoutMs: dice.pick([0, 0, 0, 1_000]) };
}

export function refsOf(view: JobsView, workerId: string) {
  return view.activeAttempts(workerId).map(({ jobId, attempt, fencingToken }) => ({ jobId, attempt, fencingToken }));
}

function isPrefetchedChild(job: JobRecord): boolean {
  return isPrefetched(job) && job.part !== undefined;
}

function isPrefetchedWithKey(job: JobRecord): boolean {
  return isPrefetched(job) && job.spec.uniqueKey !== undefined;
}
