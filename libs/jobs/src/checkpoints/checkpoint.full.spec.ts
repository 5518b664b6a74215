import fc from 'fast-check';
import { expectCoverage } from '@synod/testkit';
import { applyToAll, CheckpointedReplica, viewOf } from '../testing/checkpoint-replicas.spec-support.js';
import { NODES, QUEUES, SCHEDULES, WORKERS } from '../testing/generators/situation.spec-support.js';
import {
  CommandGenerator,
  TIGHT_OPTIONS,
  WEIGHTED_TYPES,
} from '../testing/generators/command-generator.spec-support.js';
import type { Choice } from '../testing/generators/command-generator.spec-support.js';
import type { Command, CommandEnvelope } from '../model/commands/commands.js';
import type { StateRecord } from '../model/rows/state-record.js';
import type { JobRecord, JobSpec } from '../model/records/jobs/job.js';
import { NO_QUEUE_SETTINGS } from '../model/records/queues/queue.js';
import { aNode, aSpec, aWorker } from '../testing/machine.spec-support.js';
import { createJobsStateMachine } from '../state-machine/state-machine.js';
import { FEATURE_LEVELS, LARGE_BACKLOG_LEVEL } from '../model/records/feature-levels.js';

type Step =
  | { readonly do: 'apply'; readonly entry: readonly Choice[] }
  | { readonly do: 'flush'; readonly replica: number }
  /**
   * A test step that restores a new replica from the checkpoint of replica number `replica`. The new replica then
   * applies the log entries that came after the checkpoint.
   */
  | { readonly do: 'restart'; readonly replica: number; readonly flushed: boolean; readonly order: number };

const choice: fc.Arbitrary<Choice> = fc.record({
  type: fc.noBias(fc.constantFrom(...WEIGHTED_TYPES)),
  seed: fc.noBias(fc.nat()),
});
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.record({ do: fc.constant('apply' as const), entry: fc.array(choice, { maxLength: 3 }) }),
  },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('flush' as const), replica: fc.nat({ max: 2 }) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      do: fc.constant('restart' as const),
      replica: fc.nat({ max: 2 }),
      flushed: fc.boolean(),
      order: fc.nat({ max: 3 }),
    }),
  },
);
const steps = fc.array(step, { minLength: 30, maxLength: 150, size: 'max' });

/** The original replica and up to two replicas restored from checkpoints. All of them apply the same log. */
class World {
  replicas: readonly CheckpointedReplica[];
  readonly seen = new Set<string>();
  private readonly generator: CommandGenerator;
  private readonly log: (readonly CommandEnvelope[])[] = [];
  private readonly retired: JobRecord[] = [];

  constructor(level: number) {
    const original = new CheckpointedReplica(createJobsStateMachine(TIGHT_OPTIONS));
    this.replicas = [original];
    this.generator = new CommandGenerator(original.machine, undefined, this.retired);
    this.command({ type: 'setFeatureLevel', level });
  }

  /** Gives every queue settings for which it must index its jobs again. */
  changeKeySettings(variant: number): void {
    const { machine } = this.replicas[0] as CheckpointedReplica;
    for (const { queue, settings: before } of machine.queues()) {
      const settings = { ...before, fair: true, maxPriority: variant, maxRunningPerKey: variant % 3 } as const;
      this.command({ type: 'setQueue', queue, settings, ifRevision: undefined });
    }
  }

  run(all: readonly Step[]): void {
    for (const it of all) {
      if (it.do === 'apply') this.apply(it.entry.map((drawn) => this.generator.envelope(drawn)));
      else if (it.do === 'flush') this.replica(it.replica).flush();
      else this.restart(it.replica, it.flushed, it.order);
    }
  }

  apply(commands: readonly CommandEnvelope[]): void {
    this.log.push(commands);
    for (const { machine } of this.replicas) machine.prepareChanges(this.log.length % 4);
    const applied = applyToAll(this.replicas, commands);
    this.retired.push(...(applied?.retired ?? []));
    if ((applied?.retired.length ?? 0) > 0) this.seen.add('retired');
    if (applied?.events.some(({ type }) => type === 'jobReopened') === true) this.seen.add('reopened');
    const [first, ...others] = this.replicas.map(({ machine }) => machine.stateHash());
    if (others.some((other) => other !== first)) expect(others).toEqual([first]);
  }

  private command(...bodies: readonly Command[]): void {
    this.apply(bodies.map((body) => this.generator.plainEnvelope(body)));
  }

  private replica(at: number): CheckpointedReplica {
    return this.replicas[at % this.replicas.length] as CheckpointedReplica;
  }

  private restart(at: number, flushed: boolean, order: number): void {
    const from = this.replica(at);
    if (flushed) from.flush();
    if (from.checkpointSlot === 0) return;
    const restored = from.restored(TIGHT_OPTIONS, (records) => reordered(records, order));
    for (const commands of this.log.slice(from.checkpointSlot))
      restored.machine.apply(restored.machine.appliedSlot + 1, commands);
    expect(viewOf(restored.machine)).toBe(viewOf(from.machine));
    restored.machine.checkInvariants();
    this.seen.add(restored.machine.appliedSlot > from.checkpointSlot ? 'restored and replayed' : 'restored');
    const [original, newest] = this.replicas as [CheckpointedReplica, CheckpointedReplica | undefined];
    this.replicas = newest === undefined ? [original, restored] : [original, restored, newest];
  }

  /**
   * Applies commands whose results depend on the order of the state's internal lists, to reveal any list that was
   * restored in the wrong order. The commands lose attempts, drop workers and nodes, remove finished jobs and expire
   * idempotency keys.
   */
  exhaust(): void {
    const types = ['closeWorker', 'openAgentSession', 'registerNode', 'submitJobs', 'cancelJob'] as const;
    for (let seed = 0; seed < 40; seed += 1) {
      const type = types[seed % types.length] as Choice['type'];
      this.apply([this.generator.envelope({ type, seed })]);
    }
  }

  /**
   * Applies commands that remove the oldest jobs, workers, schedules and so on. A checkpoint stores each kind of record
   * in numbered pages, so removing the oldest records exercises the deletion of the first page.
   */
  private renew(): void {
    const specs = Array.from({ length: 260 }, () => aSpec());
    this.command(
      ...SCHEDULES.map((scheduleId) => ({ type: 'deleteSchedule' as const, scheduleId })),
      ...QUEUES.map((queue) => ({ type: 'resetQueue' as const, queue, ifRevision: undefined })),
      ...QUEUES.map((queue) => ({ type: 'redriveQueue' as const, queue, limit: 100 })),
      { type: 'submitJobs', specs, idempotencyKey: '' },
    );
    const jobs = this.replica(0).machine.listJobs({ states: [], queue: '' }, undefined, 1_000);
    const cancels = jobs.map(({ jobId }) => ({ type: 'cancelJob', jobId, reason: '' }) as const).reverse();
    for (let round = 0; round < 25; round += 1) {
      const workerId = WORKERS[round % WORKERS.length] as string;
      const incarnation = 1_000 + round;
      this.command(
        { type: 'openAgentSession', worker: aWorker(workerId, { incarnation }), held: [] },
        { type: 'closeWorker', workerId, incarnation, cause: 'left' },
        { type: 'registerNode', node: aNode(NODES[round % NODES.length] as string, { incarnation }) },
      );
    }
    this.command(...cancels);
    // Retry four jobs and cancel them again. The replicated state keeps a limited number of finished jobs that were
    // retried by hand. These four jobs push the earlier ones out.
    const again = cancels.slice(-4).flatMap((cancel) => {
      const ended = this.retired.findLast(({ jobId }) => jobId === cancel.jobId);
      const retry = { type: 'retryJob' as const, jobId: cancel.jobId, ifRevision: undefined };
      return [ended === undefined ? retry : { ...retry, ended }, cancel];
    });
    this.command(...again);
    // Submit more jobs than the limit allows. The state machine refuses the submission, but while handling it still
    // drops the idempotency keys that have expired.
    const tooMany = new Array<JobSpec>((TIGHT_OPTIONS.maxUnfinishedJobs as number) + 1).fill(aSpec());
    const late = this.generator.plainEnvelope({ type: 'submitJobs', specs: tooMany, idempotencyKey: 'late' });
    this.apply([{ ...late, stampMs: late.stampMs + 10_000 }]);
  }

  /** Starts a job in a queue with a rate for each key. Random commands rarely get that far in a short log. */
  private useRateOfKey(): void {
    const { machine } = this.replica(0);
    const queue = 'rated';
    const settings = { ...NO_QUEUE_SETTINGS, ratePerKey: { tokens: 1, perMs: 60_000, burst: 2 } };
    const worker = aWorker('rated-worker');
    this.command(
      { type: 'setQueue', queue, settings, ifRevision: undefined },
      { type: 'openAgentSession', worker, held: [] },
      { type: 'submitJobs', specs: [aSpec({ queue, limitKey: 'k' })], idempotencyKey: '' },
    );
    const assignments = machine.listJobs({ states: [], queue }, undefined, 1).map(({ jobId, revision }) => ({
      jobId,
      jobRevision: revision,
      workerId: worker.workerId,
      workerIncarnation: worker.incarnation,
    }));
    this.command({ type: 'assignJobs', assignments });
  }

  finish(renews: boolean): void {
    this.exhaust();
    if (renews) {
      for (const replica of this.replicas) replica.flush();
      this.renew();
    } else {
      this.useRateOfKey();
    }
    for (const replica of this.replicas) {
      replica.flush();
      replica.machine.checkInvariants();
      for (const what of replica.seen.keys()) this.seen.add(what);
    }
    const [first, ...others] = this.replicas.map(({ machine }) => viewOf(machine));
    for (const other of others) expect(other).toBe(first);
  }
}

function reordered(records: StateRecord[], order: number): StateRecord[] {
  if (order === 0) return records.reverse();
  if (order === 1) return records.sort((left, right) => (left.key.length - right.key.length) * (order + 1));
  return records;
}

describe('a checkpoint of the state', () => {
  it('restores to a state that continues exactly like the original, in the middle of a sweep', () => {
    let runsWithSweeps = 0;
    fc.assert(
      fc.property(steps, (drawn) => {
        const world = new World(LARGE_BACKLOG_LEVEL);
        for (const [at, step] of drawn.entries()) {
          if (at % 8 === 0) world.changeKeySettings(at);
          world.run([step]);
        }
        world.finish(false);
        if (world.seen.has('gone c')) runsWithSweeps += 1;
      }),
      { numRuns: 12 },
    );
    expectCoverage(() => {
      expect(runsWithSweeps).toBeGreaterThan(3);
    });
  });

  it('restores to a state that continues exactly like the original, at any point of any log', () => {
    const seen = new Set<string>();
    fc.assert(
      fc.property(fc.constantFrom(...FEATURE_LEVELS.map(({ level }) => level)), steps, (level, drawn) => {
        const world = new World(level);
        world.run(drawn);
        world.finish(drawn.length % 8 === 0);
        for (const what of world.seen) seen.add(what);
      }),
      { numRuns: 40 },
    );
    // Check that the random runs covered each kind of outcome. The letters stand for kinds of record.
    // `recorded-checkpoints.full.spec.ts` covers the other kinds.
    expectCoverage(() => {
      const wanted = [
        ...['c', 'j', 'k', 'kb', 'l', 'n', 'q', 's', 't', 'u', 'w', 'wf'].map((kind) => `kept ${kind}`),
        // The test above covers `gone c`, the end of a sweep.
        ...['j', 'k', 'kb', 'n', 'q', 's', 't', 'w'].map((kind) => `gone ${kind}`),
        'reopened',
        'restored',
        'restored and replayed',
        'retired',
      ];
      expect(wanted.filter((what) => !seen.has(what))).toEqual([]);
    });
  });
});
