import type { AttemptReport, ProposedAssignment } from '../../model/commands/commands.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import type { JobsView } from '../../state-machine/state-machine-port.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { checkpointOf, recordsOf } from '../../testing/checkpoint-replicas.spec-support.js';
import { Dice } from '../../testing/dice.spec-support.js';
import { anEnd, aSpec, aWorker, Driver } from '../../testing/machine.spec-support.js';

/** With such small slices, re-indexing a queue takes several entries. */
const OPTIONS = { maxJobsPerSlice: 8 };
const QUEUES = ['mail', 'reports'] as const;
const RATE = { tokens: 1, perMs: 100, burst: 2 };

function submitSome(driver: Driver, dice: Dice, count: number): void {
  const specs = Array.from({ length: count }, () =>
    aSpec({
      queue: dice.pick(QUEUES),
      ...(dice.chance(0.9) && { limitKey: dice.pick(['a', 'b', 'c']) }),
      ...(dice.chance(0.2) && { priority: 2 }),
      ...(dice.chance(0.2) && { workerLabels: { zone: 'a' } }),
    }),
  );
  driver.submit(...specs);
}

function changeSomeQueue(driver: Driver, dice: Dice): void {
  const settings = {
    ...NO_QUEUE_SETTINGS,
    maxRunning: dice.pick([0, 3]),
    maxRunningPerKey: dice.pick([0, 1, 2]),
    ...(dice.chance(0.7) && { fair: true as const }),
    ...(dice.chance(0.3) && { weight: 2 }),
    ...(dice.chance(0.3) && { rate: RATE }),
    ...(dice.chance(0.3) && { ratePerKey: RATE }),
  };
  driver.command({ type: 'setQueue', queue: dice.pick(QUEUES), settings, ifRevision: undefined });
}

function changeNamedLimit(driver: Driver, dice: Dice): void {
  const settings = {
    queues: dice.chance(0.7) ? QUEUES : [dice.pick(QUEUES)],
    maxRunning: dice.pick([0, 4]),
    maxRunningPerKey: dice.pick([0, 2]),
    ...(dice.chance(0.3) && { ratePerKey: RATE }),
  };
  driver.command({ type: 'setLimit', name: 'customer', settings });
}

function someEnds(view: JobsView, dice: Dice): AttemptReport[] {
  return view
    .activeAttempts('w1')
    .filter(() => dice.chance(0.3))
    .map(({ jobId, attempt, fencingToken }) => ({
      jobId,
      attempt,
      fencingToken,
      startedAtMs: 1,
      finishedAtMs: 2,
      end: anEnd('succeeded'),
    }));
}

/** Returns a refill for the first job of each class. */
function possibleRefills(view: JobsView) {
  return Array.from(view.readyClasses(), (readyClass) => {
    const { jobId, revision } = readyClass.first();
    const assignments: ProposedAssignment[] = [{ jobId, jobRevision: revision, workerId: 'w1', workerIncarnation: 1 }];
    return { assignments, rivalsHash: view.refills.hashRivals(assignments, [jobId]) };
  });
}

function plannerInputs(view: JobsView): string {
  const classes = Array.from(view.readyClasses(), (readyClass) => ({
    jobs: [...readyClass.jobs()],
    lanes: Array.from(view.sharing.lanes(readyClass), (lane) => [lane.turn, ...lane.jobs()]),
    lastServed: view.sharing.usage(readyClass.queue).lastServed,
  }));
  return JSON.stringify([classes, view.queues(), view.limits.all(), view.workers(), view.nextDueMs]);
}

describe('refills on different replicas', () => {
  it.each([1, 2])('planning leaves no trace, and a restored replica computes the same hashes (seed %i)', (seed) => {
    const dice = new Dice(seed);
    const driver = new Driver(OPTIONS);
    const leader = driver.machine;
    driver.raiseLevel();
    driver.open(aWorker('w1', { capacity: 5, labels: { zone: 'a' } }));
    submitSome(driver, dice, 100);
    const seen = { reindexing: 0, packed: 0, accepted: 0 };

    for (let step = 0; step < 100; step += 1) {
      driver.nowMs += dice.integer(0, 50);
      if (dice.chance(0.1)) changeSomeQueue(driver, dice);
      else if (dice.chance(0.03)) changeNamedLimit(driver, dice);
      else if (dice.chance(0.3)) submitSome(driver, dice, 2);
      else driver.command({ type: 'advanceTime' });

      const reports = someEnds(leader, dice);
      const before = plannerInputs(leader);
      const refills = leader.refills.asIfEnded(reports, () => possibleRefills(leader));
      expect(plannerInputs(leader)).toBe(before);

      const records = recordsOf(checkpointOf(leader.records()));
      const restored = restoreJobsStateMachine(OPTIONS, leader.appliedSlot, records, leader.stateHash());
      expect(possibleRefills(restored)).toEqual(possibleRefills(leader));
      if (restored.queues().some(({ jobsToReindex }) => jobsToReindex !== undefined)) seen.reindexing += 1;

      const refill = refills.find(() => dice.chance(0.5));
      if (refill === undefined) continue;
      if (refill.assignments.some(({ jobId }) => restored.memory.packedBytesOf(jobId) > 0)) seen.packed += 1;
      const envelope = driver.envelope({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports, refill });
      const { slot, events } = driver.apply(envelope);
      restored.apply(slot, [envelope]);
      expect(restored.stateHash()).toBe(leader.stateHash());
      if (events.some(({ type }) => type === 'attemptAssigned')) seen.accepted += 1;
    }
    expect(seen.reindexing).toBeGreaterThan(5);
    expect(seen.packed).toBeGreaterThan(5);
    expect(seen.accepted).toBeGreaterThan(5);
  });
});
