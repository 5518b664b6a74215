import { CHILD_JOBS_LABEL, NO_QUEUE_SETTINGS, offerLabels, restoreJobsStateMachine } from '@synod/jobs';
import type { AttemptEnd, Command, CommandReply, JobSpec, ProposedAssignment, QueueSettings, Step } from '@synod/jobs';
import fc from 'fast-check';
import { explainJob } from './explain/explain.js';
import { Planner } from './planner.js';
import { aSpec, Cluster, everyone } from './planner.spec-support.js';
import { HoldPlanner } from './worker-holds/hold-planner.js';

const WORKER = { capacity: 3, labels: { ...offerLabels({ cpu: 4 }), [CHILD_JOBS_LABEL]: '' } };

/** A cluster with one worker. It also applies each command to a replica that has just loaded a checkpoint. */
class CheckedCluster extends Cluster {
  private readonly holds = new HoldPlanner(this.machine, () => this.nowMs);
  private readonly planner = new Planner({ holds: this.holds });
  private readonly jobIds = new Set<string>();
  private inFlight: readonly ProposedAssignment[] = [];

  override command(body: Command): CommandReply {
    const { machine } = this;
    if (machine.appliedSlot === 0) return super.command(body);
    const restored = restoreJobsStateMachine({}, machine.appliedSlot, machine.records(), machine.stateHash());
    const { replies, events } = restored.apply(machine.appliedSlot + 1, [this.nextEnvelope(body)]);
    const reply = super.command(body);
    machine.checkInvariants();
    expect(replies).toEqual([reply]);
    expect(restored.stateHash()).toBe(machine.stateHash());
    expect(restored.readyCount()).toBe(machine.readyCount());
    for (const event of events) if ('jobId' in event && event.jobId !== undefined) this.jobIds.add(event.jobId);
    return reply;
  }

  /** Applies the previous plan and makes the next, so that other commands arrive while a plan is in flight. */
  plan(): void {
    if (this.inFlight.length > 0) this.assign(this.inFlight);
    this.planner.settled(this.inFlight);
    this.inFlight = this.planner.plan(this.machine, everyone, 100);
    const command = this.holds.review(everyone);
    if (command !== undefined) this.command(command);
    for (const jobId of [...this.jobIds].slice(-4)) explainJob(this.machine, jobId);
  }

  recentJobId(age: number): string {
    return [...this.jobIds].at(-age) ?? '';
  }
}

type Action = (cluster: CheckedCluster) => unknown;

const aStep = (name: string, changes: Partial<JobSpec>): Step => ({
  name,
  needs: {},
  job: aSpec(changes),
});
const anyOf = (...choices: Partial<JobSpec>[]) => fc.constantFrom<Partial<JobSpec>>({}, ...choices);
const orAbsent = <Value>(values: fc.Arbitrary<Value>) => fc.option(values, { nil: undefined, freq: 2 });
const anyQueue = fc.constantFrom('default', 'default', 'other');
const anyAge = fc.integer({ min: 1, max: 6 });
const anyRate = fc.constantFrom({ tokens: 1, perMs: 1_000, burst: 1 }, { tokens: 3, perMs: 7_000, burst: 2 });

const anySpec = fc
  .tuple(
    anyQueue.map((queue) => ({ queue })),
    anyOf(
      { uniqueKey: 'k' },
      { uniqueKey: 'k', onDuplicate: 'replace' },
      { uniqueKey: 'k', onDuplicate: 'replace', maxDelayMs: 1_000 },
    ),
    anyOf({ limitKey: 'a' }, { limitKey: 'b' }),
    anyOf({ priority: 3 }),
    anyOf({}, { delayMs: 700 }, { scheduleToStartTimeoutMs: 900 }, { expiresAtMs: 5_000 }),
    anyOf({}, { onFailure: aStep('cleanup', { limitKey: 'a' }).job }),
    anyOf(
      { resources: { cpu: 1 }, startToCloseTimeoutMs: 2_000 },
      { resources: { cpu: 1 }, startToCloseTimeoutMs: 60_000 },
      { resources: { cpu: 4 } },
      { array: { size: 2, maxRunning: 1, maxFailed: 0 } },
      { task: { kind: 'workflow', steps: [aStep('one', { limitKey: 'a' }), aStep('two', { queue: 'other' })] } },
    ),
  )
  .map((parts) => aSpec(Object.assign({}, ...parts) as Partial<JobSpec>));

const anySettings: fc.Arbitrary<Partial<QueueSettings>> = fc.record(
  {
    maxRunningPerKey: fc.nat(2),
    ratePerKey: anyRate,
    weight: fc.constantFrom(1, 3),
    fair: fc.constant(true),
    maxPriority: fc.constantFrom(-1, 0, 5),
    maxUnfinished: fc.constantFrom(3, 20),
  },
  { requiredKeys: [] },
);

const anyEnd = fc
  .constantFrom<Pick<AttemptEnd, 'outcome' | 'snoozeMs'>>(
    { outcome: 'succeeded' },
    { outcome: 'failed' },
    { outcome: 'lost' },
    { outcome: 'failed', snoozeMs: 0 },
    { outcome: 'failed', snoozeMs: 800 },
  )
  .map((end) => ({ exitCode: undefined, signal: '', message: '', result: '', stdoutTail: '', stderrTail: '', ...end }));

function action<Input>(
  weight: number,
  inputs: fc.Arbitrary<Input>,
  act: (cluster: CheckedCluster, input: Input) => unknown,
) {
  const arbitrary = inputs.map(
    (input): Action =>
      (cluster) =>
        act(cluster, input),
  );
  return { weight, arbitrary };
}

const anyAction = fc.oneof(
  // The second submission finds its job still ready, and changes only what decides the job's place.
  action(2, fc.tuple(anySpec, anyOf({ limitKey: 'c' }, { priority: -2 })), (cluster, [spec, changes]) => {
    const unique = { ...spec, uniqueKey: `k${cluster.machine.appliedSlot}`, onDuplicate: 'replace' } as const;
    cluster.submit(1, unique);
    cluster.submit(1, { ...unique, ...changes });
  }),
  action(5, fc.array(anySpec, { minLength: 1, maxLength: 2 }), (cluster, specs) =>
    cluster.command({ type: 'submitJobs', specs, idempotencyKey: '' }),
  ),
  action(2, fc.tuple(anyQueue, anySettings), (cluster, [queue, changes]) =>
    cluster.command({ type: 'setQueue', queue, settings: { ...NO_QUEUE_SETTINGS, ...changes }, ifRevision: undefined }),
  ),
  action(6, anyEnd, (cluster, end) => {
    const [active] = cluster.machine.activeAttempts('w1');
    if (active === undefined) return;
    const { jobId, attempt, fencingToken } = active;
    const report = { jobId, attempt, fencingToken, startedAtMs: cluster.nowMs, finishedAtMs: cluster.nowMs, end };
    cluster.command({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [report] });
  }),
  action(2, fc.constantFrom(0, 400, 3_000), (cluster, durationMs) => {
    cluster.nowMs += durationMs;
    cluster.command({ type: 'advanceTime' });
  }),
  // The next command finds timers that are overdue.
  action(1, fc.constantFrom(400, 3_000), (cluster, durationMs) => (cluster.nowMs += durationMs)),
  action(2, anyAge, (cluster, age) =>
    cluster.command({ type: 'cancelJob', jobId: cluster.recentJobId(age), reason: '' }),
  ),
  action(2, anyAge, (cluster, age) => {
    const jobId = cluster.recentJobId(age);
    const ended = cluster.machine.job(jobId) === undefined ? cluster.job(jobId) : undefined;
    cluster.command({ type: 'retryJob', jobId, ifRevision: undefined, ...(ended && { ended }) });
  }),
  action(
    3,
    fc.tuple(
      anyAge,
      orAbsent(anyQueue),
      orAbsent(fc.nat(3)),
      fc.constantFrom({}, {}, { delayMs: 0 }, { delayMs: 500 }),
    ),
    (cluster, [age, queue, priority, delay]) =>
      cluster.command({
        type: 'changeJob',
        jobId: cluster.recentJobId(age),
        ifRevision: undefined,
        queue,
        priority,
        ...delay,
      }),
  ),
  action(1, anyQueue, (cluster, queue) => cluster.command({ type: 'redriveQueue', queue, limit: 10 })),
  action(1, anyQueue, (cluster, queue) => cluster.command({ type: 'resetQueue', queue, ifRevision: undefined })),
);

describe('fair share, limits per key, caps, holds, unique jobs and snoozes together', () => {
  it('keep the invariants, and give the same results on a replica that has loaded a checkpoint', () => {
    const property = fc.property(fc.array(anyAction, { minLength: 40, maxLength: 40 }), (actions) => {
      const cluster = new CheckedCluster();
      cluster.newestLevel();
      cluster.open('w1', WORKER);
      for (const act of actions) {
        act(cluster);
        cluster.plan();
      }
    });
    fc.assert(property, { numRuns: 8, endOnFailure: true });
  });
});
