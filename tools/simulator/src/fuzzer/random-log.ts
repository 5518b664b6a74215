import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { JobId, JobsOptions } from '@synod/jobs';
import { weightOf } from './actions/action-type.js';
import { ACTION_TYPES } from './actions/index.js';
import { PIPELINE_ACTIONS } from './actions/pipelines.js';
import { drain } from './checks/drain.js';
import { Cluster } from './cluster/cluster.js';
import type { ClusterSetup, EntryListener } from './cluster/cluster.js';
import { Dice } from './drawing/dice.js';
import { withoutRejectedFields } from './drawing/repair.js';
import type { Situation } from './drawing/situation.js';
import { faultOf } from './fault.js';
import type { Fault } from './fault.js';
import { runStep } from './run-script.js';
import type { Action, Script, Step } from './script.js';
import { COORDINATORS, jobsInState, START_MS, TOKENS, WORKERS } from './world.js';

export interface LogOptions extends ClusterSetup {
  /** Whether the log has many more jobs than one entry may work on. By default, the seed decides. */
  readonly isCrowded?: boolean | undefined;
  /** Whether the log is mostly about schedules that wait for each other. By default, the seed decides. */
  readonly hasPipelines?: boolean | undefined;
  /** The one subject that the log is about. By default, it has the actions of all subjects. */
  readonly subject?: Subject | undefined;
}

const STEPS = 200;
/** Each step picks one of these. The checks after an entry take longer than several commands do. */
const MAX_ACTIONS_PER_STEP = [1, 8, 14, 20];
/** A run of a pipeline takes many entries, and more actions in each would only disturb it. */
const MAX_PIPELINE_ACTIONS_PER_STEP = [3, 6];
const CROWDED_STEPS = 40;
/** How many of the jobs that have changed last are preferred, and how many of the history can still be picked. */
const RECENT_JOBS = 6;
/** Each log multiplies the weight of each type of action by one of these. */
const ACTION_HABITS = [0.2, 1, 1, 1, 4];
const PIPELINE_HABITS = [0.5, 1, 1, 2];
/** In a log with pipelines, the other actions are rare, except for these. */
const FACTORS_BESIDE_PIPELINES: Readonly<Record<string, number>> = {
  advanceTime: 5,
  openSession: 1,
  release: 5,
  resendCommand: 1,
  resetTime: 1,
  restartTwin: 6,
  restoreBackup: 2,
  recoverBeforeSlot: 2,
  setFeatureLevel: 3,
  writeCheckpoint: 4,
  fireSchedules: 0.5,
};

type Subject = 'approvals' | 'namedLimits' | 'pastTimes' | 'prefetching' | 'uniqueKeys';

/** The only actions of a log about one subject, with their weights. */
const WEIGHTS_BY_SUBJECT: Readonly<Record<Subject, Readonly<Record<string, number>>>> = {
  approvals: {
    submitApprovals: 1,
    approveStep: 20,
    advanceTime: 5,
    retryWithOtherValue: 8,
    retryNested: 2,
    resendCommand: 1,
    restartTwin: 0.5,
  },
  namedLimits: {
    setLimit: 6,
    pauseLimit: 0.5,
    resumeLimit: 2,
    resetLimit: 0.3,
    deleteLimit: 0.5,
    setLimitKey: 2,
    pauseLimitKey: 1,
    resumeLimitKey: 1,
    resetLimitKey: 1,
    setQueue: 1,
    submitKeyedJobs: 14,
    submitKeyedItems: 1,
    changeJob: 1,
    openSession: 3,
    assignJobs: 16,
    workThroughJobs: 8,
    reportAttempts: 4,
    advanceTime: 6,
    resetTime: 0.5,
    setFeatureLevel: 2,
    resendCommand: 1,
    restartTwin: 2,
  },
  prefetching: {
    prefetchJobs: 10,
    giveBack: 8,
    writeBeforeStart: 2,
    cancelParentOfPrefetchedJob: 3,
    pauseShortQueue: 0.5,
    reportAttempts: 6,
    loseAttempts: 1,
    cancelJob: 1,
    changeJob: 1,
    retryJob: 2,
    advanceTime: 3,
    setFeatureLevel: 1,
    resendCommand: 1,
    restartTwin: 1,
  },
  uniqueKeys: {
    submitOrder: 10,
    submitKeyWithAnyHandler: 3,
    submitOrderAgain: 2,
    cancelJob: 6,
    deleteOrder: 1,
    advanceTime: 3,
    resendCommand: 1,
    restartTwin: 0.5,
  },
  pastTimes: {
    setFrequentSchedule: 2,
    fireSchedules: 2,
    backfillFrequentSchedule: 2,
    backfillInTwoCommands: 1,
    openSession: 2,
    workThroughJobs: 20,
    advanceTime: 5,
    setFeatureLevel: 0.5,
    resendCommand: 1,
    restartTwin: 0.5,
  },
};

/** Draws the steps of a log while it runs them, and then drains the cluster. The same seed gives the same script. */
export async function runRandomLog(
  seed: number,
  options: LogOptions = {},
): Promise<{ readonly script: Script; readonly fault: Fault | undefined }> {
  const log = new RandomLog(new Dice(seed), options);
  const fault = await log.run().then(() => undefined, faultOf);
  return { script: { releaseCommit: options.releaseCommit, options: log.cluster.options, steps: log.steps }, fault };
}

class RandomLog {
  readonly cluster: Cluster;
  readonly steps: Step[] = [];
  private readonly isCrowded: boolean;
  private readonly hasPipelines: boolean;
  private readonly subject: Subject | undefined;
  private nowMs = START_MS;
  private recentJobIds: readonly JobId[] = [];

  constructor(
    private readonly dice: Dice,
    { isCrowded, hasPipelines, subject, releaseCommit, onApplied, onReached }: LogOptions,
  ) {
    const isCrowdedBySeed = dice.chance(0.05);
    const hasPipelinesBySeed = dice.chance(0.2);
    this.isCrowded = isCrowded ?? isCrowdedBySeed;
    this.hasPipelines = hasPipelines ?? hasPipelinesBySeed;
    this.subject = subject;
    const afterEntry: EntryListener = (commands, applied, cluster) => {
      const jobIds = applied.events.flatMap((event) => ('jobId' in event ? event.jobId : []));
      this.recentJobIds = [...new Set([...jobIds, ...this.recentJobIds])].slice(0, RECENT_JOBS);
      onApplied?.(commands, applied, cluster);
    };
    this.cluster = new Cluster(drawLimits(dice, this.isCrowded), { releaseCommit, onApplied: afterEntry, onReached });
  }

  async run(): Promise<void> {
    const { dice, cluster } = this;
    const command = {
      type: 'setFeatureLevel',
      level: dice.chance(0.75) ? cluster.maxFeatureLevel : MIN_SERVING_LEVEL,
    };
    await this.runStep({ atMs: this.nowMs }, [{ type: 'setFeatureLevel', input: { command } }]);
    let repaired: readonly Action[] = [];
    for (let count = 0; count < (this.isCrowded ? CROWDED_STEPS : STEPS); count += 1) {
      this.nowMs += this.drawPauseMs();
      const situation = this.situation();
      const sender = drawSender(situation);
      const actions = this.subject ? [drawActionAbout(this.subject, situation)] : drawActions(situation);
      repaired = await this.runStep(sender, [...repaired, ...actions]);
    }
    await drain(cluster);
  }

  /** Returns the rejected requests without the fields that were rejected, to be sent again in the next step. */
  private async runStep(
    sender: Omit<Step, 'slot' | 'actions'>,
    actions: readonly Action[],
  ): Promise<readonly Action[]> {
    const step = { slot: this.cluster.machine.appliedSlot + 1, ...sender, actions };
    this.steps.push(step);
    const refusals = await runStep(this.cluster, step);
    return actions.flatMap(({ type, input }, index) => {
      const request = 'request' in input ? withoutRejectedFields(input.request as object, refusals[index]) : undefined;
      return request === undefined ? [] : { type, input: { ...input, request } };
    });
  }

  private situation(): Situation {
    const { dice, nowMs, isCrowded, hasPipelines, recentJobIds } = this;
    const { machine, history, maxFeatureLevel } = this.cluster;
    const recent = history.latest(RECENT_JOBS).filter(({ jobId }) => machine.job(jobId) === undefined);
    const jobs = [...jobsInState(machine), ...recent];
    return { dice, view: machine, nowMs, maxFeatureLevel, isCrowded, hasPipelines, recentJobIds, jobs };
  }

  /** The rare long pauses make schedules late, and let uploads, alerts and retention end. A negative pause corrects a clock that was ahead. */
  private drawPauseMs(): number {
    const { dice } = this;
    if (dice.chance(dice.habit('clock falls', [0, 0, 0.01]))) return -dice.pick([5_000, 600_000, 200_000_000]);
    if (dice.chance(dice.habit('long pauses', [0.002, 0.02]))) return dice.pick([15_000, 70_000, 600_000, 80_000_000]);
    return dice.chance(0.15) ? dice.pick([150, 1_000]) : dice.integer(0, 20);
  }
}

/** Draws limits so small that slices end, and pools overflow, with a few jobs. */
function drawLimits(dice: Dice, isCrowded: boolean): Partial<JobsOptions> {
  return {
    groupId: 7,
    generation: 3,
    maxJobsPerSlice: dice.pick(isCrowded ? [1, 2, 4] : [1, 2, 4, 1_000]),
    maxBytesPerSlice: dice.pick([4_000, 2 ** 24]),
    maxUnfinishedJobs: isCrowded ? 400 : dice.pick([16, 100, 400]),
    maxStagedJobs: 12,
    maxFinishedJobs: dice.pick([0, 4, 4]),
    maxFinishedTextUnits: dice.pick([1_500, 2 ** 20]),
    maxDeadLetters: dice.pick([1, 4, 8]),
    maxPendingDeletions: 6,
    maxIdempotencyKeys: 3,
    maxUserKeys: dice.pick([1, 3, 4, 8]),
    idempotencyKeyLifetimeMs: dice.pick([400, 10_000]),
    maxWrites: dice.pick([1, 4, 30]),
    maxWriteAnswerUnits: dice.pick([100, 2 ** 20]),
    maxOfflineWorkers: dice.pick([0, 1, 2]),
    maxNodes: 3,
    maxKeySettings: dice.pick([2, 3, 100]),
  };
}

const ACTION_ENTRIES = Object.entries(ACTION_TYPES);

function drawActions(situation: Situation): readonly Action[] {
  const { dice } = situation;
  const choices = ACTION_ENTRIES.map(([type, actionType]) => ({
    type,
    actionType,
    weight: weightOf(actionType, situation) * factorOf(situation, type),
  }));
  return dice.list(1, dice.pick(situation.hasPipelines ? MAX_PIPELINE_ACTIONS_PER_STEP : MAX_ACTIONS_PER_STEP), () => {
    const { type, actionType } = dice.weighted(choices, ({ weight }) => weight);
    return { type, input: actionType.draw(situation) };
  });
}

function drawActionAbout(subject: Subject, situation: Situation): Action {
  const weights = WEIGHTS_BY_SUBJECT[subject];
  const choices = ACTION_ENTRIES.filter(([type]) => type in weights);
  const [type, actionType] = situation.dice.weighted(choices, ([name]) => weights[name] ?? 0);
  return { type, input: actionType.draw(situation) };
}

function factorOf({ dice, hasPipelines }: Situation, type: string): number {
  if (!hasPipelines) return dice.habit(type, ACTION_HABITS);
  return type in PIPELINE_ACTIONS ? dice.habit(type, PIPELINE_HABITS) : (FACTORS_BESIDE_PIPELINES[type] ?? 0.1);
}

function drawSender({ dice, nowMs }: Situation): Omit<Step, 'slot' | 'actions'> {
  return {
    // A new leader's clock may be behind.
    atMs: dice.chance(0.05) ? nowMs - 500 : nowMs,
    ...(dice.chance(0.3) && { coordinator: dice.pick(COORDINATORS) }),
    ...(dice.chance(0.04) && { tokenId: dice.pick(['', ...TOKENS]) }),
    ...(dice.chance(0.2) && { proposedWorker: dice.pick(WORKERS) }),
  };
}
