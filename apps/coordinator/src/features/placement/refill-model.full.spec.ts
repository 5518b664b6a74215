import { decodeCommand } from '@synod/contracts';
import { assignmentsOf, createJobsStateMachine } from '@synod/jobs';
import type { AppliedEntry, Command, CommandEnvelope, JobSpec, LimitSettings, QueueSettings } from '@synod/jobs';
import { Planner } from '@synod/scheduling';
import fc from 'fast-check';
import { expectCoverage } from '@synod/testkit';
import { anEnd } from '../../testing/basics.spec-support.js';
import { assignedIn, RefillingLeader } from './refilling-leader.spec-support.js';

/** Compares each refill with the plan that a replica without refills makes once it has applied the reports. */
class ComparingLeader extends RefillingLeader {
  readonly seen = { accepted: 0, refused: 0 };
  private readonly ordinary = createJobsStateMachine();

  /**
   * In a fair or weighted queue, the planner's order depends on how many jobs it plans at once, also without refills. So
   * there is only one right order if no assignment is in flight.
   */
  reportEnds(count: number): void {
    const { isWeighted } = this.machine.sharing;
    const takesTurns = isWeighted || this.machine.queues().some(({ settings }) => settings.fair);
    if (takesTurns && this.log.some(({ command }) => assignmentsOf(decodeCommand(command).body).length > 0)) return;
    this.receive(this.takeEnds('w1', count));
  }

  protected override apply(envelopes: readonly CommandEnvelope[]): AppliedEntry {
    const applied = super.apply(envelopes);
    const { slot } = applied;
    const [envelope] = envelopes;
    if (envelope?.body.type !== 'reportAttempts' || envelope.body.refill === undefined) {
      this.ordinary.apply(slot, envelopes);
      return applied;
    }
    const { refill: _, ...reports } = envelope.body;
    this.ordinary.apply(slot, [{ ...envelope, body: reports }]);
    const refilled = assignedIn(applied);
    const plan = new Planner().plan(this.ordinary, () => true, refilled.length);
    expect(refilled).toEqual(plan.map(({ jobId }) => jobId));
    this.seen[refilled.length > 0 ? 'accepted' : 'refused'] += 1;

    // Both replicas use up a log slot here, so that later jobs get the same ids.
    const body: Command = { type: 'assignJobs', assignments: assignmentsOf(envelope.body).slice(0, refilled.length) };
    this.ordinary.apply(slot + 1, [{ ...envelope, origin: { ...envelope.origin, nodeId: 'c1' }, body }]);
    super.apply([]);
    return applied;
  }
}

const QUEUES = ['default', 'other'];
const RATE = { tokens: 3, perMs: 1_000, burst: 3 };
const anyOf = (...choices: Partial<JobSpec>[]) => fc.constantFrom<Partial<JobSpec>>({}, ...choices);
const anySpec = fc
  .tuple(
    anyOf({ queue: 'other' }),
    anyOf({}, {}, { priority: 3 }, { priority: -1 }),
    anyOf({ limitKey: 'a' }, { limitKey: 'b' }, { limitKey: 'c' }),
    anyOf({}, {}, { delayMs: 500 }, { uniqueKey: 'k' }, { workerLabels: { zone: 'a' } }),
  )
  .map((parts) => Object.assign({}, ...parts) as Partial<JobSpec>);

function action<Input>(
  weight: number,
  inputs: fc.Arbitrary<Input>,
  act: (leader: ComparingLeader, input: Input) => unknown,
) {
  return { weight, arbitrary: inputs.map((input) => (leader: ComparingLeader) => act(leader, input)) };
}

const anyCount = fc.constantFrom(1, 1, 2);
const anyAction = fc.oneof(
  action(6, anySpec, (leader, spec) => leader.submit(3, spec)),
  action(36, fc.constant(1), (leader, size) => leader.applyEntry(size)),
  action(14, anyCount, (leader, count) => leader.reportEnds(count)),
  action(1, anyCount, (leader, count) => leader.receive(leader.takeEnds('w1', count, anEnd({ outcome: 'lost' })))),
  action(1, fc.boolean(), (leader, paused) =>
    leader.receive({ type: 'pauseQueue', queue: 'other', paused, reason: '' }),
  ),
  action(3, fc.constant(600), (leader, durationMs) => {
    leader.nowMs += durationMs;
    leader.receive({ type: 'advanceTime' });
  }),
);

const SETTINGS: Partial<QueueSettings>[] = [
  {},
  { maxRunning: 2, rate: RATE },
  { maxRunningPerKey: 1, ratePerKey: RATE },
  { maxPriority: 0 },
  { fair: true },
  { fair: true, maxRunningPerKey: 1 },
  { weight: 2 },
];

const NO_NUMBERS: LimitSettings = { queues: QUEUES, maxRunning: 0, maxRunningPerKey: 0 };
const CASES: { settings: Partial<QueueSettings>; limit?: Partial<LimitSettings> }[] = [
  ...SETTINGS.map((settings) => ({ settings })),
  { settings: {}, limit: { maxRunning: 2, rate: RATE } },
  { settings: {}, limit: { maxRunningPerKey: 1, ratePerKey: RATE } },
  { settings: { fair: true }, limit: { maxRunningPerKey: 2 } },
];

describe('a refill, with other commands in flight', () => {
  it.each(CASES)('starts the jobs that the planner would have started, with %j', async ({ settings, limit }) => {
    const seen = { accepted: 0, refused: 0 };
    const property = fc.asyncProperty(fc.array(anyAction, { minLength: 300, maxLength: 300 }), async (actions) => {
      const leader = new ComparingLeader();
      leader.open('w1', { capacity: 3, labels: { zone: 'a' } });
      for (const queue of QUEUES) leader.setQueue(queue, settings);
      if (limit) leader.receive({ type: 'setLimit', name: 'customer', settings: { ...NO_NUMBERS, ...limit } });
      for (const act of actions) await act(leader);
      leader.machine.checkInvariants();
      seen.accepted += leader.seen.accepted;
      seen.refused += leader.seen.refused;
    });
    await fc.assert(property, { numRuns: 6, endOnFailure: true });
    expectCoverage(() => {
      expect(seen.accepted).toBeGreaterThan(30);
      expect(seen.refused).toBeGreaterThan(0);
    });
  });
});
