import { workerDescriptionFromHello } from '@synod/contracts';
import type { JobsView } from '@synod/jobs';
import { FAILURE, proposalFor } from '../cluster/assignments.js';
import type { Cluster } from '../cluster/cluster.js';
import { callRpc, received } from '../cluster/rpcs.js';
import { capableWorker, jobsInState, SHORT_HANDLER, WORKERS } from '../world.js';
import { action } from './action-type.js';
import type { ActionTypes } from './action-type.js';
import { whileThereIsRoom } from './jobs.js';
import { refsOf } from './recalls.js';

/** No request limits or pauses this queue. */
const QUEUE = 'crashing';
const LOST = { ...FAILURE, outcome: 'lost', exitCode: undefined } as const;

/** Random jobs seldom lose enough attempts to become suspects. */
export const CRASH_LOOP_ACTIONS: ActionTypes = {
  /** A worker loses all its attempts a few times. Then it is offered those jobs again, and a new one. */
  crashLoop: action({
    weight: whileThereIsRoom(2),
    draw: ({ dice }) => ({
      workerId: dice.pick(WORKERS),
      limits: dice.list(1, 4, () => dice.pick([3, 4, 4, 5, 6])),
      crashes: dice.pick([2, 2, 3]),
      lastCapacity: dice.pick([1, 100, 100]),
      isNewestFirst: dice.chance(0.3),
    }),
    async run(cluster, { workerId, limits, crashes, lastCapacity, isNewestFirst }) {
      await connect(cluster, workerId, 100);
      await submit(cluster, limits);
      for (let crash = 0; crash < crashes; crash += 1) {
        await offerJobs(cluster, workerId, false);
        await loseAttempts(cluster, workerId);
      }
      await connect(cluster, workerId, lastCapacity);
      await submit(cluster, [10]);
      await offerJobs(cluster, workerId, isNewestFirst);
      // Suspects run only briefly, so a random restart seldom meets one.
      cluster.restartTwin();
    },
  }),
};

function connect(cluster: Cluster, workerId: string, capacity: number) {
  const { machine } = cluster;
  const capable = capableWorker(workerId);
  // A worker that answers recalls prefetches nothing while older jobs are ready, which is usual here.
  const features = capable.features.filter((feature) => feature !== 'recalls');
  const hello = { ...capable, features, incarnation: machine.worker(workerId)?.incarnation ?? 1, capacity };
  const worker = workerDescriptionFromHello(received('Hello', hello));
  return cluster.propose({ type: 'openAgentSession', worker, held: refsOf(machine, workerId) });
}

function submit(cluster: Cluster, limits: readonly number[]) {
  const specs = limits.map((maxLostAttempts) => ({
    handler: { handler: SHORT_HANDLER },
    queue: QUEUE,
    maxLostAttempts,
  }));
  return Promise.all(specs.map((spec) => callRpc(cluster.rpcs, 'submitJob', { spec })));
}

async function offerJobs(cluster: Cluster, workerId: string, isNewestFirst: boolean): Promise<void> {
  const worker = cluster.machine.worker(workerId);
  if (worker === undefined) return;
  const jobs = jobsOfQueue(cluster.machine).filter(({ state }) => state === 'ready');
  jobs.sort((left, right) => (left.jobId < right.jobId === isNewestFirst ? 1 : -1));
  const assignments = jobs.map(({ jobId, revision }, index) => ({
    jobId,
    jobRevision: revision,
    ...proposalFor({ ...worker, activeAttempts: worker.activeAttempts + index }),
  }));
  await cluster.propose({ type: 'assignJobs', assignments });
}

/** Also cuts the back-offs short. */
async function loseAttempts(cluster: Cluster, workerId: string): Promise<void> {
  const { machine, step } = cluster;
  const ending = { startedAtMs: step.atMs, finishedAtMs: step.atMs, end: LOST };
  const reports = refsOf(machine, workerId).map((ref) => ({ ...ref, ...ending }));
  const incarnation = machine.worker(workerId)?.incarnation ?? 1;
  await cluster.propose({ type: 'reportAttempts', workerId, incarnation, reports });
  const waiting = jobsOfQueue(machine).filter(({ waitReason }) => waitReason === 'backOff');
  await Promise.all(waiting.map(({ jobId }) => cluster.propose({ type: 'retryJob', jobId, ifRevision: undefined })));
}

function jobsOfQueue(view: JobsView) {
  return jobsInState(view).filter(({ spec }) => spec.queue === QUEUE);
}
