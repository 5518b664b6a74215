import { SeededRandom } from '@synod/testkit';
import type { Injection } from '../../common/world.js';
import type { SchedulerFault } from '../faults/kinds.js';
import type { SchedulerPlan, WorkerPlan } from '../plan.js';
import type { CountEvent } from '../../common/counts.js';
import type { Workload } from '../workload.js';
import { AnswerChecker } from './answer-checker.js';
import { PrefetchUsers } from './prefetch-users.js';
import { StartChecker } from './start-checker.js';
import type { Preset } from '../world.js';

import { PlannerChecker } from './planner-checker.js';

const SALT = 0x4eca11;
const FAULT_PHASE_MS = 13_000;

/** The last worker is of an older release. */
const WORKERS: readonly Pick<WorkerPlan, 'capacity' | 'features'>[] = [
  { capacity: 1, features: ['recalls'] },
  { capacity: 2, features: ['recalls', 'prefetch'] },
  { capacity: 1, features: ['recalls'] },
  { capacity: 1, features: ['prefetch'] },
];

const MUST_REACH = {
  'stoppedBy pauseQueue': 'a pause kept a prefetched job from starting',
  'stoppedBy setQueue': 'a new limit kept a prefetched job from starting',
  'stoppedBy pauseLimitKey': 'the pause of a key in a named limit kept a prefetched job from starting',
  'stoppedBy setLimitKey': "a key's own limit in a named limit kept a prefetched job from starting",
  'stoppedBy setWorkerScheduling': 'a cordon or a drain kept a prefetched job from starting',
  'stoppedBy cancelJob': 'a cancellation kept a prefetched job from starting',
  'stoppedBy submitJobs': 'an urgent job kept a prefetched job from starting',
  stoppedByDelayedJob: 'an urgent job that became ready by itself kept a prefetched job from starting',
  'repeated changeJob': 'a change of a prefetched job was applied after its worker had answered',
  'repeated submitJobs': 'a job that replaces a prefetched one was submitted after its worker had answered',
  answeredAtBound: 'a command was answered without the answer of a silent worker',
  changeFailedAtBound: 'a change failed because a worker was silent',
  prefetchedAttemptGivenBack: 'an agent gave back a prefetched attempt',
  lostWithoutStart: 'a prefetched attempt was lost without a recorded start',
  prefetchedFourForEachSlot: 'a worker had four prefetched attempts for each slot',
  stepPrefetched: 'a workflow step was prefetched',
  nestedStepPrefetched: 'a step of a nested workflow was prefetched',
  stepPrefetchedAfterRetry: 'a step was prefetched after its workflow had been retried',
  prefetchedStepRetried: 'a prefetched step failed, and got another attempt',
  'prefetchedStep lost': 'a prefetched step was lost with its worker',
  'step stoppedBy cancelJob': 'a cancellation kept a prefetched step from starting',
  stepTimedOut: "a workflow's timeout cancelled a step",
};

/** A backlog of short commands on small workers, and users whose commands affect the jobs that are prefetched. */
export const PREFETCH: Preset = {
  mustReach: MUST_REACH,
  plan: (plan) => ({
    ...plan,
    hasAllFeatures: true,
    faultPhaseMs: FAULT_PHASE_MS,
    injections: faults(plan.seed),
    coordinators: plan.coordinators.slice(0, 3),
    workers: plan.workers.slice(0, WORKERS.length).map((worker, index) => ({ ...worker, ...WORKERS[index] })),
  }),
  workload: ({ plan, event }) => workload(plan, event),
};

/** There are fewer faults than in other worlds, because a new leader prefetches only after it has seen many short jobs. */
function faults(seed: number): Injection[] {
  const random = new SeededRandom(seed ^ SALT);
  const fault = (kinds: readonly SchedulerFault[], atMs: number, durationMs: number): Injection => ({
    kind: random.pick(kinds),
    atMs: atMs + random.integer(-300, 300),
    durationMs,
    salt: random.nextUint32(),
  });
  const ofLeader = ['leaderCrash', 'leaderStopped', 'leaderIsolated'] as const;
  const silences = ['agentStopped', 'agentOneWay', 'agentLosesCoordinator', 'guardStopped', 'agentCrash'] as const;
  // A loss outlasts the time after which the leader gives a worker's attempts up.
  const losses = ['agentIsolated', 'agentLostForGood', 'machineCrash', 'machineStopped'] as const;
  return [
    fault(silences, 3_000, 1_500),
    fault(ofLeader, 3_700, 1_000),
    fault(losses, 6_800, 4_500),
    fault(losses, 7_000, 4_000),
    fault(silences, 9_500, 700),
    fault(ofLeader, 11_500, 1_000),
  ];
}

function workload({ injections }: SchedulerPlan, event: CountEvent): Workload {
  const starts = new StartChecker(event);
  const users = new PrefetchUsers(injections, event);
  return {
    coordinatorCreated: (coordinator) => new AnswerChecker(coordinator, starts, event).watch(),
    checkers: [new PlannerChecker(), starts, users],
    processStarted: (process) => starts.processStarted(process),
    run: (clients) => users.run(clients),
  };
}
