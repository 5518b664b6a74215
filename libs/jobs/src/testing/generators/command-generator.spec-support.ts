// Writes random logs at any feature level, for the specs of checkpoints. The fuzzer in `tools/simulator` can't, because
// a coordinator takes no requests at old levels. Only the commands that every level has are generated, and they pass
// through no validator. A new feature needs nothing here: give it an action in the fuzzer.
import type { JobRecord } from '../../model/records/jobs/job.js';
import type { Command, CommandEnvelope, CommandOrigin } from '../../model/commands/commands.js';
import { ACCESS_LEVEL } from '../../model/records/feature-levels.js';
import { CLIENT_SESSION_WINDOW } from '../../model/records/options.js';
import type { JobsOptions } from '../../model/records/options.js';
import type { JobsView } from '../../state-machine/state-machine-port.js';
import { Dice } from '../dice.spec-support.js';
import { START_MS } from '../machine.spec-support.js';
import { CLUSTER_GENERATORS } from './cluster.spec-support.js';
import { JOB_GENERATORS } from './jobs.spec-support.js';
import { QUEUE_GENERATORS } from './queues.spec-support.js';
import { SCHEDULE_GENERATORS } from './schedules.spec-support.js';
import { WORKER_GENERATORS } from './workers.spec-support.js';

/** State machine options with small limits, so that even a short test run removes many old records. */
export const TIGHT_OPTIONS: Partial<JobsOptions> = {
  groupId: 7,
  generation: 3,
  maxFinishedJobs: 4,
  maxFinishedTextUnits: 1_500,
  maxDeadLetters: 4,
  maxUnfinishedJobs: 400,
  maxIdempotencyKeys: 3,
  maxUserKeys: 3,
  idempotencyKeyLifetimeMs: 400,
  maxOfflineWorkers: 2,
  maxNodes: 3,
  maxJobsPerSlice: 1,
};

const GENERATORS = {
  ...JOB_GENERATORS,
  ...WORKER_GENERATORS,
  ...QUEUE_GENERATORS,
  ...SCHEDULE_GENERATORS,
  ...CLUSTER_GENERATORS,
};

type GeneratedType = keyof typeof GENERATORS;

/** How often a type of command is drawn, relative to the others. The default is 1. */
const WEIGHTS: Partial<Record<GeneratedType, number>> = {
  submitJobs: 8,
  assignJobs: 16,
  reportAttempts: 16,
  advanceTime: 6,
  openAgentSession: 5,
  retryJob: 5,
  cancelJob: 3,
  changeJob: 3,
  setSchedule: 3,
  fireSchedules: 2,
  triggerSchedule: 2,
  setQueue: 2,
  setWorkerScheduling: 3,
  evictWorker: 2,
};

/** The types of command, each repeated according to its weight. */
export const WEIGHTED_TYPES = (Object.keys(GENERATORS) as GeneratedType[]).flatMap((type) =>
  new Array<GeneratedType>(WEIGHTS[type] ?? 1).fill(type),
);

/** The random input from which one command is generated. The seed selects its arguments and its envelope. */
export interface Choice {
  readonly type: GeneratedType;
  readonly seed: number;
}

/**
 * Coordinator ids for tests. Some are another id plus a slash and a suffix, to catch checkpoint keys that collide
 * because they are built by appending to an id.
 */
const COORDINATORS = ['c1', 'c1/2', 'c1/00000000002', 'c2'] as const;

interface Session {
  incarnation: number;
  sequence: number;
  acknowledgedBelow: number;
}

/**
 * Generates random commands for the state machine. They refer to the jobs, workers and schedules that exist in the
 * current state, and use what its feature level allows.
 */
export class CommandGenerator {
  private readonly sessions = new Map<string, Session>();
  nowMs = START_MS;

  constructor(
    private readonly view: JobsView,
    private readonly coordinators: readonly [string, ...string[]] = COORDINATORS,
    /** Finished jobs that have moved from the replicated state to the history. Retry commands may pick them. */
    private readonly retired: readonly JobRecord[] = [],
  ) {}

  /** Generates a command, with a random timestamp, principal and place in its client session. */
  envelope({ type, seed }: Choice): CommandEnvelope {
    const dice = new Dice(seed);
    const { view, retired } = this;
    this.nowMs += this.pauseMs(dice);
    const situation = { dice, view, retired, nowMs: this.nowMs };
    return {
      ...this.metadata(this.randomOrigin(dice)),
      // Sometimes set the timestamp back, to simulate a new leader whose clock is behind.
      stampMs: this.nowMs - (dice.chance(0.1) ? 500 : 0),
      principal: dice.chance(0.2) ? '' : 'alice',
      body: GENERATORS[type](situation),
    };
  }

  /** Wraps a given command in an envelope that gets it applied, because it is no duplicate. */
  plainEnvelope(body: Command): CommandEnvelope {
    const nodeId = this.coordinators[0];
    const session = this.session(nodeId);
    session.sequence += 1;
    this.nowMs += 1;
    return { ...this.metadata({ nodeId, ...session }), body };
  }

  private metadata(origin: CommandOrigin): Omit<CommandEnvelope, 'body'> {
    const groupId = TIGHT_OPTIONS.groupId as number;
    const caller = { address: '10.0.0.1', tokenId: '', trusted: true };
    return {
      groupId,
      version: 1,
      stampMs: this.nowMs,
      principal: 'alice',
      traceContext: '',
      origin,
      ...(this.view.featureLevel >= ACCESS_LEVEL && { caller }),
    };
  }

  /** Picks the time between two commands. The rare long pauses make schedules late, and let keys expire. */
  private pauseMs(dice: Dice): number {
    if (dice.chance(0.01)) return dice.pick([15_000, 15_000, 600_000, 90_000_000]);
    return dice.chance(0.15) ? 150 : dice.integer(0, 19);
  }

  /**
   * Chooses the command's sequence number within its client session. Usually it is the next number. Sometimes it
   * repeats an earlier number, comes from a process that has since restarted, or jumps so far ahead that the session
   * drops its stored replies.
   */
  private randomOrigin(dice: Dice): CommandOrigin {
    const nodeId = dice.pick(this.coordinators);
    const session = this.session(nodeId);
    if (dice.chance(0.03)) {
      Object.assign(session, { incarnation: session.incarnation + 1, sequence: 0, acknowledgedBelow: 1 });
    }
    if (dice.chance(0.03)) session.sequence += CLIENT_SESSION_WINDOW - 2;
    const repeats = dice.chance(0.08) && session.sequence > 0;
    if (!repeats) session.sequence += dice.pick([1, 1, 2]);
    const sequence = repeats ? Math.max(1, session.sequence - dice.integer(0, 3)) : session.sequence;
    if (dice.chance(0.25)) {
      session.acknowledgedBelow = Math.max(session.acknowledgedBelow, session.sequence - dice.integer(0, 5));
    }
    const incarnation = dice.chance(0.03) ? Math.max(1, session.incarnation - 1) : session.incarnation;
    return { nodeId, incarnation, sequence, acknowledgedBelow: Math.min(session.acknowledgedBelow, sequence) };
  }

  private session(nodeId: string): Session {
    const session = this.sessions.get(nodeId) ?? { incarnation: 1, sequence: 0, acknowledgedBelow: 1 };
    this.sessions.set(nodeId, session);
    return session;
  }
}
