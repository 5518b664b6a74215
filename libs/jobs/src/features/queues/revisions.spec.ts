import fc from 'fast-check';
import type { Command } from '../../model/commands/commands.js';
import { REVISIONS_RISE_LEVEL } from '../../model/records/feature-levels.js';
import { aScheduleSpec, Driver, refused } from '../../testing/machine.spec-support.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';

const NAMES = ['a', 'b'] as const;
const step = fc.record({
  name: fc.constantFrom(...NAMES),
  of: fc.constantFrom('queue', 'schedule'),
  does: fc.constantFrom('set', 'set', 'pause', 'resume', 'remove'),
  value: fc.nat(3),
});
type Step = typeof step extends fc.Arbitrary<infer It> ? It : never;

function commandOf({ name, of, does, value }: Step): Command {
  const paused = does === 'pause';
  if (of === 'queue') {
    const settings = { ...NO_QUEUE_SETTINGS, maxRunning: value };
    if (does === 'set') return { type: 'setQueue', queue: name, settings, ifRevision: undefined };
    if (does === 'remove') return { type: 'resetQueue', queue: name, ifRevision: undefined };
    return { type: 'pauseQueue', queue: name, paused, reason: '' };
  }
  const spec = aScheduleSpec({ jitterMs: value });
  if (does === 'set') return { type: 'setSchedule', scheduleId: name, spec, paused: false };
  if (does === 'remove') return { type: 'deleteSchedule', scheduleId: name };
  return { type: 'pauseSchedule', scheduleId: name, paused, reason: '' };
}

/**
 * Returns the revision number of each queue and schedule that the test uses. One that isn't configured has revision 0.
 */
function revisionsOf({ machine }: Driver): ReadonlyMap<string, number> {
  return new Map(
    NAMES.flatMap((name) => [
      [`queue ${name}`, machine.queue(name)?.revision ?? 0] as const,
      [`schedule ${name}`, machine.schedule(name)?.revision ?? 0] as const,
    ]),
  );
}

it('a revision is above all that its queue or schedule had before, whatever was removed, upgraded or restored meanwhile', () => {
  const steps = (maxLength: number) => fc.array(step, { maxLength });
  fc.assert(
    fc.property(steps(20), steps(20), steps(10), (older, newer, restored) => {
      const driver = new Driver();
      const highest = new Map<string, number>();
      const repeated: string[] = [];
      const take = (given: Step) => {
        const before = revisionsOf(driver);
        driver.command(commandOf(given));
        for (const [name, revision] of revisionsOf(driver)) {
          if (revision === 0 || revision === before.get(name)) continue;
          const most = highest.get(name) ?? 0;
          if (revision <= most && driver.machine.featureLevel >= REVISIONS_RISE_LEVEL)
            repeated.push(`${name}: ${revision} after ${most}`);
          highest.set(name, Math.max(most, revision));
        }
      };
      driver.raiseLevel(REVISIONS_RISE_LEVEL - 1);
      // Run random commands at the older feature level, but never remove a queue's settings. At that level, a removal
      // is known to make revision numbers repeat.
      older.filter(({ of, does }) => of !== 'queue' || does !== 'remove').forEach(take);
      driver.raiseLevel();
      newer.forEach(take);
      // Simulate a restore from a backup. Pretend that the old cluster issued 100 more revisions after the backup.
      for (const [name, most] of highest) highest.set(name, most + 100);
      driver.machine.beginNewGroup(driver.machine.appliedSlot + 1_000);
      restored.forEach(take);
      expect(repeated).toEqual([]);
    }),
    { numRuns: 150 },
  );
});

describe('a client that read a queue before it was reset', () => {
  const set = (driver: Driver, maxRunning: number, ifRevision?: number) => {
    const settings = { ...NO_QUEUE_SETTINGS, maxRunning };
    const reply = driver.command({ type: 'setQueue', queue: 'mail', settings, ifRevision });
    return reply.type === 'queueChanged' ? reply.revision : reply;
  };
  const seenThenReset = (level: number) => {
    const driver = new Driver();
    driver.raiseLevel(level);
    const seen = set(driver, 1) as number;
    driver.command({ type: 'resetQueue', queue: 'mail', ifRevision: undefined });
    return { driver, seen, other: set(driver, 2) as number };
  };

  it('changes nothing that somebody else has set since', () => {
    const { driver, seen, other } = seenThenReset(REVISIONS_RISE_LEVEL);
    expect(set(driver, 3, seen)).toEqual(refused({ code: 'revisionMismatch', revision: other }));
    expect(driver.machine.queue('mail')?.settings.maxRunning).toBe(2);
  });

  it('overwrites it in a log of an older level, which replays as it was', () => {
    const { driver, seen } = seenThenReset(REVISIONS_RISE_LEVEL - 1);
    expect([seen, set(driver, 3, seen)]).toEqual([1, 2]);
  });
});
