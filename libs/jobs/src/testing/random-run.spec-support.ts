import type { JobRecord } from '../features/jobs/job.js';
import { isSchedulable } from '../features/workers/worker.js';
import { COMMAND_TYPES } from '../state-machine/commands.js';
import type { CommandEnvelope, CommandType } from '../state-machine/commands.js';
import { FEATURE_LEVELS, MAX_FEATURE_LEVEL, MEMBERS_CHANGE_LEVEL } from '../state-machine/feature-levels.js';
import { createJobsStateMachine } from '../state-machine/state-machine.js';
import type { CheckedJobsStateMachine } from '../state-machine/state-machine.js';
import { applyToAll, CheckpointedReplica, checkpointOf, textOf, viewOf } from './checkpoint-replicas.spec-support.js';
import { Dice } from './generators/dice.spec-support.js';
import { CommandGenerator, TIGHT_OPTIONS, WEIGHTED_TYPES } from './random-log.spec-support.js';

/** These commands change nothing that the queries of {@link contentOf} return. */
const WITHOUT_VISIBLE_EFFECT: readonly CommandType[] = ['noteRequest', 'stageJobs'];

/** What random logs have exercised. */
export class Coverage {
  /** The types of which a command was not refused. */
  readonly accepted = new Set<CommandType>();
  /** The types of which a command, alone in its entry, changed the result of a query. */
  readonly effective = new Set<CommandType>(WITHOUT_VISIBLE_EFFECT);
  readonly levels = new Set<number>();

  add(other: Coverage): void {
    for (const type of other.accepted) this.accepted.add(type);
    for (const type of other.effective) this.effective.add(type);
    for (const level of other.levels) this.levels.add(level);
  }

  /** Names the types of command and the feature levels that have not been exercised. */
  gaps(): string[] {
    return [
      ...COMMAND_TYPES.filter((type) => !this.accepted.has(type) || !this.effective.has(type)),
      ...FEATURE_LEVELS.filter(({ level }) => !this.levels.has(level)).map(({ level }) => `level ${level}`),
    ];
  }
}

/**
 * One long random log, during which the feature level rises from the first to the newest. Two replicas apply it. One
 * never restarts, and has its invariants checked after each entry. The other keeps restarting from its checkpoint.
 */
export class RandomRun {
  readonly machine = createJobsStateMachine(TIGHT_OPTIONS);
  private readonly steady = new CheckpointedReplica(this.machine);
  private restarting = new CheckpointedReplica(createJobsStateMachine(TIGHT_OPTIONS));
  private readonly dice: Dice;
  private readonly retired: JobRecord[] = [];
  private readonly generator = new CommandGenerator(this.machine, undefined, this.retired);
  /** Everything that happened to the state machines, for a replay. */
  private readonly history: ((machine: CheckedJobsStateMachine) => void)[] = [];

  constructor(
    seed: number,
    readonly coverage = new Coverage(),
  ) {
    this.dice = new Dice(seed);
  }

  execute(entries: number): void {
    const { dice, machine, generator } = this;
    for (let entry = 0; entry < entries; entry += 1) {
      // Leave at least the second half of the log to the newest level.
      if (entry === entries / 2)
        this.apply([generator.plainEnvelope({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL })]);
      this.apply(dice.list(1, dice.pick([1, 1, 2, 6]), () => this.randomCommand()));
      if (dice.chance(0.04)) this.restart();
      if (machine.featureLevel >= MEMBERS_CHANGE_LEVEL && dice.chance(0.005)) this.restoreFromBackup();
    }
    this.restart();
    const replayed = createJobsStateMachine(TIGHT_OPTIONS);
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
    if (machine.featureLevel < MAX_FEATURE_LEVEL && dice.chance(0.02)) return 'setFeatureLevel';
    // Favour the types that have had no effect yet, so that a short log is enough for the rare ones.
    if (dice.chance(0.25)) return dice.pick(COMMAND_TYPES.filter((type) => !this.coverage.effective.has(type)));
    return dice.chance(0.4) ? this.nextStepOfWork() : dice.pick(WEIGHTED_TYPES);
  }

  /** Picks a command that keeps jobs flowing, because a log without running jobs tests little. */
  private nextStepOfWork(): CommandType {
    const { dice, machine } = this;
    const { assigned, running } = machine.counts();
    const workers = machine.workers().filter(isSchedulable);
    if (workers.length < 2) return machine.onlineWorkers < 3 ? 'openAgentSession' : 'setWorkerScheduling';
    if (assigned + running > dice.integer(0, 8)) return 'reportAttempts';
    return machine.readyCount() > dice.integer(0, 4) ? 'assignJobs' : 'submitJobs';
  }

  private apply(envelopes: readonly CommandEnvelope[]): void {
    const { machine, dice } = this;
    const type = envelopes.length === 1 ? envelopes[0]?.body.type : undefined;
    const before = type === undefined || this.coverage.effective.has(type) ? undefined : contentOf(machine);
    this.coverage.levels.add(machine.featureLevel);
    this.restarting.machine.prepareChanges(dice.integer(0, 3));
    const { replies = [], retired = [] } = applyToAll([this.steady, this.restarting], envelopes) ?? {};
    this.history.push((other) => other.apply(other.appliedSlot + 1, envelopes));
    machine.checkInvariants();
    expect(this.restarting.machine.stateHash()).toBe(machine.stateHash());

    this.retired.push(...retired);
    for (const [index, { body }] of envelopes.entries()) {
      if (replies[index]?.type !== 'refused') this.coverage.accepted.add(body.type);
    }
    if (type !== undefined && before !== undefined && before !== contentOf(machine)) this.coverage.effective.add(type);
  }

  private restart(): void {
    this.restarting.flush();
    this.restarting = this.restarting.restored(TIGHT_OPTIONS, (records) => records);
    expect(viewOf(this.restarting.machine)).toBe(viewOf(this.machine));
  }

  /** Continues as a new group that was restored from a backup, and is held until a `release`. */
  private restoreFromBackup(): void {
    const base = this.machine.appliedSlot + 1_000;
    const restoredAtMs = this.generator.nowMs - 9_900;
    const restore = (machine: CheckedJobsStateMachine) => machine.beginNewGroup(base, restoredAtMs);
    const { machine } = this.restarting;
    restore(this.machine);
    restore(machine);
    this.history.push(restore);
    // A restore replaces the whole checkpoint.
    machine.takeChanges();
    this.restarting = new CheckpointedReplica(machine, checkpointOf(machine.records()));
  }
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
    machine.backlog(),
    bundles.usage(),
    [notifications.all(), notifications.incidents(), notifications.outbox()],
    [access.mode(), access.tokens()],
  ]);
}
