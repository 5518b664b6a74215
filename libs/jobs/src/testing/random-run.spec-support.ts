import type { Omission } from '../features/backup/begin-hold.js';
import type { Hold } from '../model/tables/hold-row.js';
import type { JobRecord } from '../model/records/job.js';
import { isSchedulable } from '../model/records/worker.js';
import { COMMAND_TYPES } from '../model/commands/commands.js';
import type { CommandEnvelope, CommandType } from '../model/commands/commands.js';
import {
  DURABLE_STEPS_LEVEL,
  FEATURE_LEVELS,
  MAX_FEATURE_LEVEL,
  MEMBERS_CHANGE_LEVEL,
} from '../model/records/feature-levels.js';
import type { JobsOptions } from '../model/records/options.js';
import { createJobsStateMachine } from '../state-machine/state-machine.js';
import type { CheckedJobsStateMachine } from '../state-machine/state-machine.js';
import { applyToAll, CheckpointedReplica, checkpointOf, textOf, viewOf } from './checkpoint-replicas.spec-support.js';
import { Dice } from './generators/dice.spec-support.js';
import { someOmission } from './generators/omissions.spec-support.js';
import { isDueForEviction } from './generators/workers.spec-support.js';
import { CommandGenerator, TIGHT_OPTIONS, WEIGHTED_TYPES } from './random-log.spec-support.js';

/** These commands change nothing that the queries of {@link contentOf} return. */
const WITHOUT_VISIBLE_EFFECT: readonly CommandType[] = ['noteRequest', 'stageJobs', 'resetTime'];

/** The types of command that rarely have an effect, each with the type that creates what it needs. */
const PREREQUISITES: Partial<Record<CommandType, CommandType>> = {
  evictWorker: 'setWorkerScheduling',
  signalJob: 'submitJobs',
  signalHandler: 'submitJobs',
  deliverWebhook: 'setSchedule',
  recordRefusedDeliveries: 'setSchedule',
  commitBundle: 'stageBundle',
  deregisterNode: 'registerNode',
  revokeToken: 'createToken',
  deleteWorkdays: 'setWorkdays',
  deleteSecret: 'setSecret',
  rekeySecret: 'setSecret',
  confirmPurge: 'deleteJob',
  forgetDeletions: 'deleteJob',
};

/** With these options, a slice ends because of the size of its jobs, after one or a few of them. */
const FEW_BYTES_OPTIONS: Partial<JobsOptions> = { ...TIGHT_OPTIONS, maxJobsPerSlice: 1_000, maxBytesPerSlice: 4_000 };

const HOLDS = ['a restore', 'a recovery with known entries', 'a recovery with unknown entries'] as const;
type HoldKind = (typeof HOLDS)[number];

/** What random logs have exercised. */
export class Coverage {
  /** The types of which a command was not refused. */
  readonly accepted = new Set<CommandType>();
  /** The types of which a command, alone in its entry, changed the result of a query. */
  readonly effective = new Set<CommandType>(WITHOUT_VISIBLE_EFFECT);
  readonly levels = new Set<number>();
  /** The kinds of hold that a `release` has ended. */
  readonly released = new Set<HoldKind>();

  add(other: Coverage): void {
    for (const type of other.accepted) this.accepted.add(type);
    for (const type of other.effective) this.effective.add(type);
    for (const level of other.levels) this.levels.add(level);
    for (const kind of other.released) this.released.add(kind);
  }

  /** Names the types of command, the feature levels and the kinds of hold that have not been exercised. */
  gaps(): string[] {
    return [
      ...COMMAND_TYPES.filter((type) => !this.accepted.has(type) || !this.effective.has(type)),
      ...FEATURE_LEVELS.filter(({ level }) => !this.levels.has(level)).map(({ level }) => `level ${level}`),
      ...HOLDS.filter((kind) => !this.released.has(kind)),
    ];
  }
}

/**
 * One long random log, during which the feature level rises from the first to the newest. Two replicas apply it. One
 * never restarts, and has its invariants checked after each entry. The other keeps restarting from its checkpoint.
 * Slices are bounded by the number of jobs with an odd seed, and by their size with an even seed.
 */
export class RandomRun {
  readonly machine: CheckedJobsStateMachine;
  private readonly options: Partial<JobsOptions>;
  private readonly steady: CheckpointedReplica;
  private restarting: CheckpointedReplica;
  private readonly dice: Dice;
  private readonly retired: JobRecord[] = [];
  private readonly generator: CommandGenerator;
  /** Everything that happened to the state machines, for a replay. */
  private readonly history: ((machine: CheckedJobsStateMachine) => void)[] = [];

  constructor(
    seed: number,
    readonly coverage = new Coverage(),
  ) {
    this.dice = new Dice(seed);
    this.options = seed % 2 === 0 ? FEW_BYTES_OPTIONS : TIGHT_OPTIONS;
    this.machine = createJobsStateMachine(this.options);
    this.steady = new CheckpointedReplica(this.machine);
    this.restarting = new CheckpointedReplica(createJobsStateMachine(this.options));
    this.generator = new CommandGenerator(this.machine, undefined, this.retired);
  }

  execute(entries: number): void {
    const { dice, machine, generator } = this;
    for (let entry = 0; entry < entries; entry += 1) {
      // The older levels share the first half of the log. Random commands may raise the level sooner, or skip one.
      const index = Math.floor((2 * entry * (FEATURE_LEVELS.length - 1)) / entries);
      const level = FEATURE_LEVELS[index]?.level ?? MAX_FEATURE_LEVEL;
      if (machine.featureLevel < level) this.apply([generator.plainEnvelope({ type: 'setFeatureLevel', level })]);
      this.apply(dice.list(1, dice.pick([1, 1, 2, 6]), () => this.randomCommand()));
      if (dice.chance(0.04)) this.restart();
      if (machine.featureLevel >= MEMBERS_CHANGE_LEVEL && dice.chance(0.005)) this.beginNewGroup();
      // A recovery raises the feature level to the newest, so leave the first half of the log to the older levels.
      if (entry > entries / 2 && dice.chance(0.015)) this.beginNewGroup(someOmission(dice, machine));
    }
    this.restart();
    const replayed = createJobsStateMachine(this.options);
    for (const repeat of this.history) repeat(replayed);
    expect(viewOf(replayed)).toBe(viewOf(machine));
    expect(machine.recomputeStateHash()).toBe(machine.stateHash());
  }

  private randomCommand(): CommandEnvelope {
    return this.generator.envelope({ type: this.nextType() ?? 'advanceTime', seed: this.dice.integer(0, 2 ** 31) });
  }

  private nextType(): CommandType | undefined {
    const { dice, machine } = this;
    if (machine.hold !== undefined && dice.chance(0.5)) return 'release';
    if (this.isEvictionDue() && dice.chance(0.5)) return 'evictWorker';
    // Favour the types that have had no effect yet, so that a short log is enough for the rare ones.
    if (dice.chance(0.25)) {
      const type = dice.pick(COMMAND_TYPES.filter((it) => !this.coverage.effective.has(it)));
      return type !== undefined && dice.chance(0.5) ? (PREREQUISITES[type] ?? type) : type;
    }
    return dice.chance(0.4) ? this.nextStepOfWork() : dice.pick(WEIGHTED_TYPES);
  }

  /** Whether a leader would now evict the attempts of a draining worker. */
  private isEvictionDue(): boolean {
    return this.machine.workers().some((worker) => isDueForEviction(this.machine, worker));
  }

  /** Picks a command that keeps jobs flowing, because a log without running jobs tests little. */
  private nextStepOfWork(): CommandType {
    const { dice, machine } = this;
    const { assigned, running } = machine.counts();
    const workers = machine.workers().filter(isSchedulable);
    if (workers.length < 2) return machine.onlineWorkers < 3 ? 'openAgentSession' : 'setWorkerScheduling';
    if (machine.featureLevel >= DURABLE_STEPS_LEVEL && assigned + running > 0 && dice.chance(0.25))
      return 'writeJournal';
    if (assigned + running > dice.integer(0, 8)) return 'reportAttempts';
    return machine.readyCount() > dice.integer(0, 4) ? 'assignJobs' : 'submitJobs';
  }

  private apply(envelopes: readonly CommandEnvelope[]): void {
    const { machine, dice } = this;
    const type = envelopes.length === 1 ? envelopes[0]?.body.type : undefined;
    const before = type === undefined || this.coverage.effective.has(type) ? undefined : contentOf(machine);
    const { hold } = machine;
    this.coverage.levels.add(machine.featureLevel);
    this.restarting.machine.prepareChanges(dice.integer(0, 3));
    const { replies = [], retired = [] } = applyToAll([this.steady, this.restarting], envelopes) ?? {};
    this.history.push((other) => other.apply(other.appliedSlot + 1, envelopes));
    machine.checkInvariants();
    expect(this.restarting.machine.stateHash()).toBe(machine.stateHash());

    this.retired.push(...retired);
    if (hold !== undefined && machine.hold === undefined) this.coverage.released.add(kindOf(hold));
    for (const [index, { body }] of envelopes.entries()) {
      if (replies[index]?.type !== 'refused') this.coverage.accepted.add(body.type);
    }
    if (type !== undefined && before !== undefined && before !== contentOf(machine)) this.coverage.effective.add(type);
  }

  private restart(): void {
    this.restarting.flush();
    this.restarting = this.restarting.restored(this.options, (records) => records);
    expect(viewOf(this.restarting.machine)).toBe(viewOf(this.machine));
  }

  /** Continues as a new group that is held until a `release`: after a restore, or after a recovery with an omission. */
  private beginNewGroup(omission?: Omission): void {
    const base = this.machine.appliedSlot + 1_000;
    const restoredAtMs = this.generator.nowMs - 9_900;
    const restore = (machine: CheckedJobsStateMachine) => machine.beginNewGroup(base, restoredAtMs, omission);
    const { machine } = this.restarting;
    restore(this.machine);
    restore(machine);
    this.history.push(restore);
    // A restore replaces the whole checkpoint.
    machine.takeChanges();
    this.restarting = new CheckpointedReplica(machine, checkpointOf(machine.records()));
  }
}

function kindOf({ recovery }: Hold): HoldKind {
  if (recovery === undefined) return 'a restore';
  return recovery.assigned === undefined ? 'a recovery with unknown entries' : 'a recovery with known entries';
}

/** Serializes what queries return, without the slot, the time and the hash, which change with every entry. */
function contentOf(machine: CheckedJobsStateMachine): string {
  const { notifications, access, bundles } = machine;
  return textOf([
    machine.featureLevel,
    machine.hold,
    machine.listJobs({ states: [], queue: '' }, undefined, 1_000),
    machine.workers().map((worker) => [worker, machine.activeAttempts(worker.workerId)]),
    machine.workerHolds.stored(),
    machine.nodes(),
    machine.queues().map(({ settings, paused }) => [settings, paused]),
    machine.listSchedules('', 1_000),
    machine.workdaySets(),
    machine.secrets.all(),
    [
      machine.deletions.after(0),
      machine.deletions.purgedThroughOrder('c1'),
      machine.deletions.purgedThroughOrder('c2'),
    ],
    machine.backlog(),
    machine.memory.limits(),
    bundles.usage(),
    [notifications.all(), notifications.incidents(), notifications.outbox()],
    [access.mode(), access.tokens()],
  ]);
}
