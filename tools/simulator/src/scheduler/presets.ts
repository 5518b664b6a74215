import type { World } from '../common/world.js';
import { ALL_FEATURES } from './all-features/preset.js';
import { durableWorkload } from './durable/durable-workload.js';
import { HANDLER_FAULTS, withHandlerWorkers } from './durable/handler-faults.js';
import { Consumers, selectOne } from './durable/messages/consumers.js';
import { DURABLE_MUST_REACH } from './durable/must-reach.js';
import { programsWorkload } from './durable/programs-workload.js';
import { Races } from './durable/races/races.js';
import { withLeaderFaults } from './faults/leader-faults.js';
import { keyLimitsWorkload } from './limits/key-limits-workload.js';
import { KeySettingsWorkload } from './limits/key-settings-workload.js';
import { NamedLimitsWorkload } from './limits/named-limits-workload.js';
import { smallCluster } from './plan.js';
import type { SchedulerPlan } from './plan.js';
import { PREFETCH } from './prefetch/preset.js';
import type { SchedulerModules } from './run.js';
import { FairShareWorkload } from './sharing/fair-share-workload.js';
import { largeJobsWorkload, SMALL_JOBS_PER_WORKER } from './sharing/large-jobs-workload.js';
import { STOPPED_HANDLERS } from './stopped-handlers/preset.js';
import { POLICIES, turnsWorkload } from './turns/turns-workload.js';
import { worldOfPreset } from './world.js';
import type { Preset } from './world.js';

const RACES_SALT = 0x7ace5;

/** The worlds that differ from `scheduler` only in their plan and their clients. docs/internals/simulation.md describes them. */
export const PRESETS = {
  signals: {
    plan: (plan) => ({ ...plan, jobs: 10, operations: [], approvals: 40 }),
    mustReach: {
      waitApproved: 'a step that was waiting was approved',
      waitRejected: 'a step that was waiting was rejected',
      waitTimedOut: 'a step got no signal in time',
      waitOutlivedLeader: 'the leader changed while a step was waiting',
      earlySignalUsed: 'a step ended by a signal that had been kept',
      signalRepeated: 'a signal was recognized as a repetition',
      signalRefused: 'a late or contradicting signal was refused',
      parentRanAgain: 'a workflow was retried',
    },
  },
  workflows: {
    plan: (plan) => ({ ...plan, jobs: 30, workflowSteps: 1_000 }),
    mustReach: {
      stepSkipped: 'a workflow ended in which a step was skipped',
      stepCancelledByFailure: 'a workflow ended in which a step was cancelled because one that it needs had failed',
      stepLooped: 'a step ran for each item of a result',
      restOfPartsCancelled: 'a cancellation or maxFailed ended what was left',
      parentRanAgain: 'a workflow or an array was retried',
      succeededItemsKept: 'a retried step left out the items that had succeeded',
      cleanedUpAfterCancellation: 'a step with always began after its workflow was cancelled',
      innerStepCleanedUp: 'a step with always began after its nested workflow was stopped',
      succeededInnerStepsKept: 'a retried nested workflow left out the steps that had succeeded',
      workflowTimedOut: 'a workflow with nested loops was stopped by its timeout',
      resourceWasFull: 'all of a resource of a worker was held',
    },
  },
  parameters: {
    plan: (plan) => ({ ...plan, jobs: 30, hasParameters: true }),
    mustReach: {
      firedWithDefaults: 'a schedule with parameters fired by its timer',
      triggeredWithValues: 'a schedule with a timing was triggered with values',
      ranOnRequestWithValues: 'a schedule without a timing was triggered with values',
      dateGivenByHand: 'a trigger gave the date of its run',
      triggerOvertakenByEdit: 'a schedule was edited between the check of a trigger and its log entry',
      laterAttemptGotValues: 'a job with parameters ran a second time',
      stepSkipped: 'a workflow ended in which a step was skipped',
      stepLooped: 'a step ran for each item of a parameter',
    },
  },
  prefetch: PREFETCH,
  'fair-share': {
    // `jobs` is the backlog that each single job finds. Any number of workers with 8 slots can be divided 3 to 1.
    plan: (plan) => ({ ...withCapacity(plan, 8), jobs: 2_000 }),
    workload: ({ plan, event }) => new FairShareWorkload(plan, event),
    mustReach: {
      queuePassedBacklog: 'the only job of a queue started ahead of the backlog of another queue',
      keyPassedBacklog: 'the only job of a key started ahead of the backlog of another key',
      weightsCompared: 'two queues competed for long enough to compare their shares with their weights',
      restoredFromImage: 'a coordinator rebuilt the order of queues and keys from a checkpoint',
      jobRunAgainAfterLoss: 'a job returned to its backlog after a lost attempt',
    },
  },
  'large-jobs': {
    // One slot is always free, so that jobs wait only for resources.
    plan: (plan) => withCapacity({ ...plan, workers: plan.workers.slice(0, 3) }, SMALL_JOBS_PER_WORKER + 1),
    workload: ({ plan, event }) => largeJobsWorkload(plan, event),
    mustReach: {
      overdueJobStarted: 'a job that needs a whole worker started after it had waited for more than 3 s',
      smallJobStartedElsewhere: 'small jobs kept starting on other workers meanwhile',
      largeJobOutlivedLeader: 'the leader changed while a large job was waiting',
    },
  },
  'key-limits': {
    // Some of the faults find no leader, so there are well over the 50 changes that a run should have.
    plan: (plan) => withLeaderFaults(smallCluster(plan, 3), 70),
    workload: keyLimitsWorkload,
    mustReach: {
      rateReachedAcrossLeaders: 'a key used all of its rate in a period with a change of leader',
      fullQueueRefused: 'a queue refused a submission because of its maxUnfinished',
      duplicateDropped: 'a duplicate was dropped',
      duplicateReplaced: 'a duplicate replaced a job',
      duplicateAcrossLeaders: 'a duplicate found a job that an earlier leader had accepted',
      debounceReachedMaxDelay: 'maxDelay shortened the delay of a replacement',
      keyKeptThroughBackOff: 'a unique job backed off while the next job of its key waited',
      keyKeptThroughSnooze: 'a unique job snoozed while the next job of its key waited',
      keyKeptThroughLoss: 'a unique job lost an attempt while the next job of its key waited',
      snoozeOutlivedLeader: 'the leader changed while a job snoozed',
      restoredFromImage: 'a coordinator restored its keys from a checkpoint',
    },
  },
  'key-settings': {
    plan: (plan) => withLeaderFaults(smallCluster(plan, 3), 15),
    workload: ({ models, event }) => new KeySettingsWorkload(models, event),
    mustReach: {
      keyRan1: "a key reached a limit below the queue's",
      keyRan4: "a key reached a limit above the queue's",
      rateReachedAcrossLeaders: 'a key used all of its rate in a period with a change of leader',
      manualPauseOutlivedLeader: 'the leader changed while jobs waited for a key to be resumed',
      timedPauseOutlivedLeader: "the leader changed while jobs waited for the end of a key's timed pause",
      jobWithRoomWaitedInCalm: 'the wait of a key with room was timed',
      restoredFromImage: 'a coordinator restored its keys from a checkpoint',
    },
  },
  'named-limits': {
    plan: (plan) => ({
      ...withLeaderFaults(smallCluster(plan, 3), 25),
      hasAllFeatures: true,
      // Re-indexing a queue then takes several log entries.
      stateLimits: { maxJobsPerSlice: 2 },
    }),
    workload: ({ models, event }) => new NamedLimitsWorkload(models, event),
    mustReach: {
      limitFilledAcrossQueues: "jobs of several queues used all of a limit's places",
      keyFilledAcrossQueues: "jobs of several queues used all of a key's places",
      rateReachedAcrossLeaders: 'a limit or a key used all of its rate in a period with a change of leader',
      limitPauseOutlivedLeader: 'the leader changed while jobs waited for a paused limit',
      keyPauseOutlivedLeader: 'the leader changed while jobs waited for a paused key',
      timedPauseOutlivedLeader: 'the leader changed while jobs waited for the end of a timed pause',
      overtookPausedQueue: 'a job took the last place while an older job of its key waited in a paused queue',
      overtookWorkerlessQueue:
        'a job took the last place while an older job of its key waited in a queue without workers',
      jobWithRoomWaitedInCalm: 'the wait of a job with room was timed',
      restoredFromImage: 'a coordinator restored its limits from a checkpoint',
    },
  },
  turns: {
    plan: (plan) => ({ ...smallCluster(plan, 4), hasAllFeatures: true }),
    workload: ({ event }) => turnsWorkload(event),
    mustReach: {
      ...Object.fromEntries(
        POLICIES.map((policy) => [
          `regularRunDuringBackfill ${policy}`,
          `a regular run fell due during a backfill under ${policy}`,
        ]),
      ),
      'waitedForTurn regular': 'a regular run waited for its turn',
      'waitedForTurn backfill': 'a backfilled run waited for its turn',
      'waitedForTurn retry': 'a retried run waited for its turn',
      'waitedForTurn copy': 'a resubmitted run waited for its turn',
      backfillRanSideBySide: 'runs of a backfill with maxRunning ran side by side',
      regularRunSkippedByPolicy: 'a regular run was skipped because of another regular run',
      regularRunCancelledByPolicy: 'a regular run cancelled another regular run',
    },
  },
  'durable-steps': {
    plan: durablePlan,
    moreFaults: HANDLER_FAULTS,
    workload: ({ plan, event }) => durableWorkload(plan, event),
    mustReach: DURABLE_MUST_REACH,
  },
  races: {
    plan: (plan) => ({ ...durablePlan(plan), handlerWorkers: ['h1', 'h2'] }),
    moreFaults: HANDLER_FAULTS,
    workload: ({ plan, event }) =>
      programsWorkload(plan.seed ^ RACES_SALT, [new Races(event), new Consumers(event, selectOne)], event),
    mustReach: {
      'won by signal': 'a signal won a select',
      'won by call': 'a call won a select',
      'won by message': 'a message won a select',
      'won by timeout': 'a select timed out',
      severalSourcesWereThere: 'a select began when sources of several kinds were there',
      selectReplayed: 'a later attempt got the winner of a select again',
      raceLostItsWorker: 'an attempt was lost after a select',
      raceFailedAfterPublishing: 'an attempt failed after it had published values behind its last entry',
      losingMessageStayed: 'a race ended with a message that had lost',
      cancelledCallStopped: 'cancelCall ended a call without a result',
      cancelledCallSucceeded: 'cancelCall gave the result of a job that had succeeded',
      'retryForgot signal': 'a retry removed a select that a signal had won',
      'retryForgot call': 'a retry removed a select that a call had won',
      'retryForgot message': 'a retry removed a select that a message had won',
      retryResumedCall: 'a retry resumed the job of a started call',
      'suspended select': 'a consumer was suspended in a select',
      restartedWithNewPayload: 'a consumer that selects has restarted',
      resumedForLateMessage: 'a consumer went on at a select that had timed out, because a message had come',
    },
  },
  'stopped-handlers': STOPPED_HANDLERS,
  'all-features': ALL_FEATURES,
} satisfies Record<string, Preset>;

export type PresetName = keyof typeof PRESETS;

export function presetWorld(name: PresetName, modules: SchedulerModules = {}): World<SchedulerPlan> {
  return worldOfPreset(name, PRESETS[name], modules);
}

function withCapacity(plan: SchedulerPlan, capacity: number): SchedulerPlan {
  return { ...plan, workers: plan.workers.map((worker) => ({ ...worker, capacity })) };
}

function durablePlan(plan: SchedulerPlan): SchedulerPlan {
  return withHandlerWorkers({ ...smallCluster(plan, 1), hasAllFeatures: true });
}
