import { durableWorkload } from '../durable/durable-workload.js';
import { PipelineChecks } from '../pipelines/pipeline-checks.js';
import { policiesOf } from '../pipelines/pipelines.js';
import type { SchedulerPlan } from '../plan.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import type { Workload, WorkloadClients } from '../workload.js';
import { ApiClient } from './api-client.js';
import { countCommands } from './coverage.js';
import {
  deleteOwnJob,
  JOB_ACTIONS,
  runRelease,
  submitLargeBatch,
  submitLargeJob,
  submitSomeJobs,
} from './job-actions.js';
import { cleanUp, OPERATOR_ACTIONS, setNotification, uploadBundle } from './operator-actions.js';
import { interruptPoll, PipelineTeam } from './pipeline-actions.js';
import { READ_ACTIONS } from './read-actions.js';
import { RepairTeam } from './repair-actions.js';
import type { Action, Scene } from './scene.js';
import { SCHEDULE_ACTIONS } from './schedule-actions.js';
import type { Models } from '../../checkers/all-checkers.js';

/** A simulated user, who goes through a list of actions in random order, again and again. */
interface User {
  readonly actions: readonly Action[];
  readonly meanPauseMs: number;
}

const USERS: readonly User[] = [
  { actions: [submitSomeJobs], meanPauseMs: 500 },
  { actions: [runRelease], meanPauseMs: 200 },
  { actions: [submitLargeJob], meanPauseMs: 8_000 },
  { actions: [deleteOwnJob], meanPauseMs: 300 },
  { actions: [interruptPoll], meanPauseMs: 1_500 },
  { actions: JOB_ACTIONS, meanPauseMs: 150 },
  { actions: SCHEDULE_ACTIONS, meanPauseMs: 200 },
  { actions: OPERATOR_ACTIONS, meanPauseMs: 300 },
  { actions: OPERATOR_ACTIONS, meanPauseMs: 300 },
  { actions: [uploadBundle, setNotification], meanPauseMs: 1_500 },
  { actions: READ_ACTIONS, meanPauseMs: 100 },
];

/**
 * How long a client waits to be sure that a timed-out request can no longer take effect. This is longer than a
 * coordinator keeps working on a request.
 */
const FORGOTTEN_MS = 5_000;

/** Users and operators who use every feature at once, on the same few queues, schedules and jobs. */
export function allFeaturesWorkload(plan: SchedulerPlan, models: Models, event: CountEvent): Workload {
  const policies = policiesOf(plan.seed);
  const checks = new PipelineChecks(policies, models, event);
  const durableJobs = durableWorkload(plan, event);
  let timeMs = 0;
  let numbers = 0;
  const learn = (entry: ObservedEntry): void => {
    timeMs = entry.timeMs;
    countCommands(entry, event);
  };
  return {
    durable: durableJobs.durable,
    checkers: [checks, { learn }, ...durableJobs.checkers],
    processStarted: (process) => checks.processStarted(process),
    run: async (clients) => {
      const { random, wait, untilFinished } = clients;
      const scene: Scene = {
        api: new ApiClient(clients, event),
        random,
        wait,
        timeMs: () => timeMs,
        workerIds: plan.workers.map((_, index) => `w${index + 1}`),
        jobIds: [],
        bundles: [],
        nextNumber: () => (numbers += 1),
      };
      while (timeMs === 0) await wait(100);
      const team = new PipelineTeam(policies, checks.runs, timeMs);
      const repairTeam = new RepairTeam(models.usedDays.model.runs, timeMs);
      const pipelineUsers: readonly User[] = [
        { actions: team.startingActions, meanPauseMs: 600 },
        { actions: team.interveningActions, meanPauseMs: 250 },
        { actions: [repairTeam.spoilAndRepair], meanPauseMs: 100 },
        { actions: repairTeam.interveningActions, meanPauseMs: 500 },
      ];
      const users = [...USERS, ...pipelineUsers].map((user) => keepActing(user, scene, clients));
      // A large batch doubles the real time that a run takes, so only some runs have one.
      if (plan.seed % 3 === 0)
        users.push(wait(random.between(0, plan.faultPhaseMs)).then(() => submitLargeBatch(scene)));
      await Promise.all([Promise.all(users).then(() => cleanUpForGood(scene)), durableJobs.run(clients)]);
      await untilFinished(scene.jobIds);
      // The jobs that schedules, parents and failures have created must be found on every coordinator too.
      await untilFinished([...models.jobs.all.keys()]);
    },
  };
}

async function cleanUpForGood(scene: Scene): Promise<void> {
  await cleanUp(scene);
  await scene.wait(FORGOTTEN_MS);
  await cleanUp(scene);
}

async function keepActing({ actions, meanPauseMs }: User, scene: Scene, { isStopped }: WorkloadClients): Promise<void> {
  for (;;) {
    for (const action of scene.random.shuffle(actions)) {
      await scene.wait(scene.random.between(0, 2 * meanPauseMs));
      if (isStopped()) return;
      await action(scene);
    }
  }
}
