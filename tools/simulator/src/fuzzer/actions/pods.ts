import { attemptRefToWire, attemptReportsFromWire, workerDescriptionFromHello } from '@synod/contracts';
import type { ObservedPod } from '@synod/contracts';
import { podChanges } from '@synod/coordinator';
import type { JobRecord, JobsView } from '@synod/jobs';
import { proposalFor } from '../cluster/assignments.js';
import { received } from '../cluster/rpcs.js';
import { idOf, someJob } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { capableWorker, LAUNCHER, QUEUES } from '../world.js';
import { action, ifAnyJob, rpcAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';

const MODES = ['EXECUTION_MODE_ONE_LIVE_HOLDER', 'EXECUTION_MODE_AT_MOST_ONCE'] as const;
const OUTCOMES = [undefined, undefined, undefined, undefined, 'failed', 'stopped', 'abandoned'] as const;

/** A launcher and its pods. Actions name a pod by its job, because its name changes when a script is shrunk. */
export const POD_ACTIONS: ActionTypes = {
  openLauncher: action({
    weight: 0.5,
    draw: ({ dice, view }) => ({
      incarnation: (view.worker(LAUNCHER)?.incarnation ?? 1) + dice.integer(0, 1),
      capacity: dice.integer(1, 4),
      startTimeoutMs: dice.pick([1_000, 600_000]),
    }),
    run(cluster, { incarnation, capacity, startTimeoutMs }) {
      const launcher = { startTimeoutMs, templates: [{ name: 'default' }, { name: 'gpu', queues: [QUEUES[0]] }] };
      const hello = {
        ...capableWorker(LAUNCHER),
        runsExec: false,
        runsHttp: false,
        handlers: [],
        incarnation,
        capacity,
      };
      const worker = workerDescriptionFromHello(received('Hello', { ...hello, launcher }));
      return cluster.propose({ type: 'openAgentSession', worker, held: [] });
    },
  }),

  submitPodJob: rpcAction('submitJob', whileLauncherIsOnline(2), ({ dice }) => {
    const exec = { image: 'app', command: 'true', podTemplate: dice.pick(['', 'default', 'gpu']) };
    const job = { queue: dice.pick(QUEUES), exec, mode: dice.pick(MODES) };
    const workflow = { steps: [{ name: 'a', job }] };
    const specs = [job, job, { ...job, onFailure: job }, { workflow }, { ...job, onFailure: { workflow } }];
    return { spec: dice.pick(specs), idempotencyKey: '' };
  }),

  assignToLauncher: action({
    weight: (situation) => (situation.jobs.some(awaitsLauncher) ? whileLauncherIsOnline(15)(situation) : 0),
    draw: (situation) => ({ jobId: idOf(someJob(situation, awaitsLauncher)) }),
    run(cluster, { jobId }) {
      const launcher = cluster.machine.worker(LAUNCHER);
      if (launcher === undefined) return undefined;
      const jobRevision = cluster.machine.job(jobId)?.revision ?? 1;
      return cluster.propose({ type: 'assignJobs', assignments: [{ jobId, jobRevision, ...proposalFor(launcher) }] });
    },
  }),

  syncPods: action({
    weight: ifAnyJob(hasPod, 15),
    draw: ({ dice, jobs }) => ({
      listed: jobs
        .filter((job) => hasPod(job) && dice.chance(0.9))
        .map(({ jobId }) => ({
          jobId,
          outcome: dice.pick(OUTCOMES),
          status: dice.pick(['', 'no node fits']),
          disrupted: dice.chance(0.3),
          quota: dice.pick(['', '', 'jobs/small']),
        })),
    }),
    async run(cluster, { listed }) {
      const { machine, step } = cluster;
      const pods = listed.map(({ jobId, ...pod }): ObservedPod => ({ name: podOf(machine, jobId), ...pod }));
      const sync = { workerId: LAUNCHER, incarnation: machine.worker(LAUNCHER)?.incarnation ?? 1, pods };
      const { commands, unlaunched } = podChanges(machine, sync, step.atMs);
      const added = unlaunched.map(({ jobId, attempt, fencingToken }) => ({
        jobId,
        attempt,
        fencingToken,
        name: `pod-${fencingToken.counter}`,
        credentialHash: 'hash',
      }));
      const all = [...commands, { type: 'addPods', workerId: LAUNCHER, pods: added } as const];
      await Promise.all(all.map((command) => cluster.propose(command)));
    },
  }),

  claimPod: action({
    weight: ifAnyJob(hasPod, 15),
    draw: (situation) => ({ jobId: idOf(someJob(situation, hasPod)), incarnation: situation.dice.pick([5, 5, 5, 6]) }),
    run: (cluster, { jobId, incarnation }) =>
      cluster.propose({ type: 'claimPod', workerId: podOf(cluster.machine, jobId), incarnation, host: 'node' }),
  }),

  interruptPod: action({
    weight: ({ view }) => (view.claimedPods().length > 0 ? 8 : 0),
    draw: (situation) => ({ jobId: idOf(someJob(situation, hasPod)), hasStarted: situation.dice.chance(0.7) }),
    run(cluster, { jobId, hasStarted }) {
      const { machine } = cluster;
      const pod = machine.worker(podOf(machine, jobId));
      if (pod === undefined) return undefined;
      const { workerId, incarnation } = pod;
      const end = { outcome: 'ATTEMPT_STATE_LOST', errorType: hasStarted ? '' : 'notStarted' } as const;
      const wires = machine
        .activeAttempts(workerId)
        .map((attempt) => ({ ...attemptRefToWire(attempt), end, causedByHost: true }));
      const reports = attemptReportsFromWire(received('Reports', { reports: wires }).reports, 'reports');
      return cluster.propose({ type: 'reportAttempts', workerId, incarnation, reports });
    },
  }),
};

function whileLauncherIsOnline(weight: number): (situation: Situation) => number {
  return ({ view }) => (view.worker(LAUNCHER)?.state === 'online' ? weight : 0);
}

function podOf(view: JobsView, jobId: string): string {
  return view.job(jobId)?.attempts.at(-1)?.pod?.name ?? '';
}

function hasImage({ spec: { task } }: JobRecord): boolean {
  return task.kind === 'exec' && task.image !== undefined;
}

function awaitsLauncher(job: JobRecord): boolean {
  return job.state === 'ready' && hasImage(job);
}

function hasPod({ state, attempts }: JobRecord): boolean {
  return (state === 'assigned' || state === 'running') && attempts.at(-1)?.pod !== undefined;
}
