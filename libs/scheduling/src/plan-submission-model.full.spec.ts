import { NO_QUEUE_SETTINGS, offerLabels, parseJobId, restoreJobsStateMachine } from '@synod/jobs';
import type { Command, CommandEnvelope, JobSpec, JobsStateMachine, ProposedAssignment } from '@synod/jobs';
import fc from 'fast-check';
import { expectCoverage } from '@synod/testkit';
import { Planner } from './planner.js';
import { aSpec, Cluster, everyone } from './planner.spec-support.js';
import { HoldPlanner } from './worker-holds/hold-planner.js';

const WORKERS = ['w1', 'w2', 'w3'] as const;
const QUEUES = ['default', 'other'] as const;

/** A command that the leader has proposed, with the capacity that it has reserved. */
interface Proposal {
  readonly body: Command;
  readonly reserved: readonly ProposedAssignment[];
}

/** A leader whose commands wait in a log, and are applied later in entries of any size. */
class Leader extends Cluster {
  readonly seen = { assigned: 0, besideOtherJobs: 0, leftToPlanner: 0 };
  private readonly holds = new HoldPlanner(this.machine, () => this.nowMs);
  private readonly planner = new Planner({ holds: this.holds });
  private readonly log: Proposal[] = [];
  private proposed = 0;

  propose(body: Command, reserved: readonly ProposedAssignment[] = []): void {
    this.log.push({ body, reserved });
  }

  /** Submits a job with the planner's worker. Without one, it takes `anyWorkerId`, as a very outdated leader might. */
  submitWithWorker(spec: JobSpec, anyWorkerId: string): void {
    const planned = this.planner.planSubmission(this.machine, everyone, spec);
    const proposedWorker = { workerId: planned?.workerId ?? anyWorkerId, workerIncarnation: 1 };
    this.propose({ type: 'submitJobs', specs: [spec], idempotencyKey: '', proposedWorker }, planned ? [planned] : []);
  }

  plan(): void {
    const assignments = this.planner.plan(this.machine, everyone, 100);
    if (assignments.length > 0) this.propose({ type: 'assignJobs', assignments }, assignments);
    const holds = this.holds.review(everyone);
    if (holds !== undefined) this.propose(holds);
  }

  endAttempts(workerId: string, outcome: 'succeeded' | 'lost'): void {
    const end = { outcome, exitCode: undefined, signal: '', message: '', result: '', stdoutTail: '', stderrTail: '' };
    const reports = this.machine.activeAttempts(workerId).map(({ jobId, attempt, fencingToken }) => ({
      jobId,
      attempt,
      fencingToken,
      startedAtMs: 1,
      finishedAtMs: 2,
      end,
    }));
    this.propose({ type: 'reportAttempts', workerId, incarnation: 1, reports });
  }

  /** Applies the oldest commands as one entry, and compares it with the same entry without proposed workers. */
  applyEntry(size: number): void {
    const { machine } = this;
    const proposals = this.log.splice(0, size);
    const envelopes = proposals.map(({ body }) => this.envelopeOf(body));
    const offered = proposals.filter(({ body }) => 'proposedWorker' in body).length;
    const slot = machine.appliedSlot + 1;
    const ordinary = offered > 0 ? copyOf(machine) : undefined;
    const { events } = machine.apply(slot, envelopes);
    this.planner.settled(proposals.flatMap(({ reserved }) => reserved));
    if (ordinary === undefined) return;

    ordinary.apply(slot, envelopes.map(withoutProposedWorker));
    const early = events.flatMap((event) =>
      event.type === 'attemptAssigned' && parseJobId(event.jobId)?.slot === slot ? [event] : [],
    );
    this.seen.leftToPlanner += offered - early.length;
    for (const { jobId, workerId } of early) this.expectNobodyPassed(jobId, workerId, ordinary);
  }

  private expectNobodyPassed(jobId: string, workerId: string, ordinary: JobsStateMachine): void {
    const plan = planOf(ordinary);
    const position = plan.findIndex((assignment) => assignment.jobId === jobId);
    expect(position).not.toBe(-1);

    // Each job that the planner would have started first still starts, and needs neither this queue nor this worker.
    const stillPlanned = planOf(copyOf(this.machine)).map((assignment) => assignment.jobId);
    for (const earlier of plan.slice(0, position)) {
      expect(stillPlanned.includes(earlier.jobId) || this.machine.job(earlier.jobId)?.state === 'assigned').toBe(true);
      expect(earlier.workerId).not.toBe(workerId);
      expect(ordinary.job(earlier.jobId)?.spec.queue).not.toBe(ordinary.job(jobId)?.spec.queue);
    }
    this.seen.assigned += 1;
    if (ordinary.readyCount() > 1) this.seen.besideOtherJobs += 1;
  }

  private envelopeOf(body: Command): CommandEnvelope {
    this.proposed += 1;
    const origin = { nodeId: 'c2', incarnation: 1, sequence: this.proposed, acknowledgedBelow: this.proposed };
    return { ...this.nextEnvelope(body), origin };
  }
}

function copyOf(machine: JobsStateMachine): JobsStateMachine {
  return restoreJobsStateMachine({}, machine.appliedSlot, machine.records());
}

function planOf(machine: JobsStateMachine): ProposedAssignment[] {
  return new Planner().plan(machine, everyone, 100);
}

function withoutProposedWorker(envelope: CommandEnvelope): CommandEnvelope {
  if (envelope.body.type !== 'submitJobs') return envelope;
  const { proposedWorker: _, ...body } = envelope.body;
  return { ...envelope, body };
}

const anyOf = (...choices: Partial<JobSpec>[]) => fc.constantFrom<Partial<JobSpec>>({}, {}, ...choices);
const anyQueue = fc.constantFrom(...QUEUES);
const anyWorker = fc.constantFrom(...WORKERS);

const anySpec = fc
  .tuple(
    anyQueue.map((queue) => ({ queue })),
    anyOf({ priority: 3 }, { priority: -1 }),
    anyOf({ limitKey: 'a' }, { limitKey: 'b' }),
    anyOf({ workerLabels: { zone: 'a' } }, { workerLabels: { zone: 'b' } }),
    anyOf({}, {}, { resources: { cpu: 1 } }, { resources: { cpu: 2 } }),
    anyOf({}, {}, { delayMs: 500 }, { uniqueKey: 'k' }, { placement: 'binPack' }),
  )
  .map((parts) => aSpec(Object.assign({}, ...parts) as Partial<JobSpec>));

const anyRate = fc.constant({ tokens: 1, perMs: 1_000, burst: 1 });
const anySettings = fc.record(
  {
    maxRunning: fc.nat(3),
    maxRunningPerKey: fc.nat(1),
    rate: anyRate,
    ratePerKey: anyRate,
    weight: fc.constantFrom(1, 3),
    fair: fc.constant(true),
  },
  { requiredKeys: [] },
);

function action<Input>(weight: number, inputs: fc.Arbitrary<Input>, act: (leader: Leader, input: Input) => void) {
  return { weight, arbitrary: inputs.map((input) => (leader: Leader) => act(leader, input)) };
}

const anyAction = fc.oneof(
  action(5, fc.tuple(anySpec, anyWorker), (leader, [spec, workerId]) => leader.submitWithWorker(spec, workerId)),
  action(1, anySpec, (leader, spec) => leader.propose({ type: 'submitJobs', specs: [spec], idempotencyKey: '' })),
  action(5, fc.constant(undefined), (leader) => leader.plan()),
  action(12, fc.integer({ min: 1, max: 4 }), (leader, size) => leader.applyEntry(size)),
  action(4, anyWorker, (leader, workerId) => leader.endAttempts(workerId, 'succeeded')),
  action(1, anyWorker, (leader, workerId) => leader.endAttempts(workerId, 'lost')),
  action(1, fc.tuple(anyQueue, anySettings), (leader, [queue, changes]) => {
    leader.propose({ type: 'setQueue', queue, settings: { ...NO_QUEUE_SETTINGS, ...changes }, ifRevision: undefined });
  }),
  action(1, anySettings, (leader, { weight: _weight, fair: _fair, ...numbers }) => {
    const settings = { queues: QUEUES, maxRunning: 0, maxRunningPerKey: 0, ...numbers };
    leader.propose({ type: 'setLimit', name: 'customer', settings });
  }),
  action(1, fc.tuple(anyQueue, fc.constantFrom(true, false, false)), (leader, [queue, paused]) => {
    leader.propose({ type: 'pauseQueue', queue, paused, reason: '' });
  }),
  action(2, fc.constantFrom(600, 3_000), (leader, durationMs) => {
    leader.nowMs += durationMs;
    leader.propose({ type: 'advanceTime' });
  }),
);

describe('a job that is assigned on submission', () => {
  it('never passes a job that the planner would have started first', () => {
    const leaders: Leader[] = [];
    const property = fc.property(fc.array(anyAction, { minLength: 60, maxLength: 60 }), (actions) => {
      const leader = new Leader();
      leaders.push(leader);
      leader.newestLevel();
      leader.open('w1', { capacity: 1, labels: { zone: 'a' } });
      leader.open('w2', { capacity: 2, labels: { zone: 'b', ...offerLabels({ cpu: 2 }) } });
      leader.open('w3', { capacity: 1, labels: { zone: 'a' } });
      for (const act of actions) act(leader);
      leader.machine.checkInvariants();
    });
    fc.assert(property, { numRuns: 40, endOnFailure: true });

    expectCoverage(() => {
      const total = (kind: keyof Leader['seen']) => leaders.reduce((sum, { seen }) => sum + seen[kind], 0);
      expect(total('assigned')).toBeGreaterThan(40);
      expect(total('besideOtherJobs')).toBeGreaterThan(5);
      expect(total('leftToPlanner')).toBeGreaterThan(40);
    });
  });
});
