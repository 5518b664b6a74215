import { NO_QUEUE_SETTINGS } from '@synod/jobs';
import type { Command } from '@synod/jobs';
import type { WireBackfillScheduleRequestInput } from '@synod/wire';
import { BackfillOvertakenError } from './fire-backfill.js';
import { Repairs } from './repair.spec-support.js';

/** The hours of 60 days, which take two commands. */
const TIMES = 1_440;
const HOURLY = { cron: '0 * * * *' };
const LOSING_POLICIES = [
  'OVERLAP_POLICY_SKIP',
  'OVERLAP_POLICY_BUFFER_ONE',
  'OVERLAP_POLICY_SKIP_IF_PENDING',
  'OVERLAP_POLICY_CANCEL_OTHER',
  'OVERLAP_POLICY_TERMINATE_OTHER',
] as const;

let repairs: Repairs;

async function begin(level?: number): Promise<void> {
  repairs = new Repairs(level);
  await repairs.define('s', HOURLY);
}

/** Backfills 60 days. `before` runs ahead of each command, with the number of the earlier commands. */
function backfill(changes: WireBackfillScheduleRequestInput = {}, before?: (commands: number) => unknown) {
  let commands = 0;
  const propose = async (command: Command) => {
    await before?.(commands++);
    return repairs.apply(command);
  };
  return repairs.backfill('s', '2026-01-01', '2026-03-01', changes, { propose });
}

function capQueue(maxUnfinished: number): void {
  const settings = { ...NO_QUEUE_SETTINGS, maxUnfinished };
  repairs.apply({ type: 'setQueue', queue: 'default', ifRevision: undefined, settings });
}

async function expectRefusal(changes: WireBackfillScheduleRequestInput, code: string): Promise<void> {
  const before = repairs.firedCount('s');
  for (const dryRun of [true, false]) {
    await expect(backfill({ ...changes, dryRun })).rejects.toMatchObject({ facts: { code } });
  }
  expect(repairs.firedCount('s')).toBe(before);
}

describe.each([18, 19])('at feature level %d', (level) => {
  beforeEach(() => begin(level));

  it('a backfill fires all times that its dry run counts, also behind another backfill', async () => {
    expect(await backfill({ dryRun: true })).toMatchObject({ fired: TIMES, skipped: 0 });
    expect(await backfill()).toMatchObject({ fired: TIMES, skipped: 0 });
    expect(await backfill()).toMatchObject({ fired: TIMES, skipped: 0 });
    expect(repairs.firedCount('s')).toBe(2 * TIMES);
  });

  it('a backfill and its dry run are refused if the queue lacks room for one run', async () => {
    capQueue(TIMES);
    repairs.apply({ type: 'triggerSchedule', scheduleId: 's' });
    await expectRefusal({}, 'queueCapReached');
  });

  it('a backfill and its dry run are refused if the backlog has room for only some runs', async () => {
    repairs.apply({ type: 'setBacklogBudget', budgetBytes: 50_000 });
    await expectRefusal({}, 'backlogOverBudget');
  });

  it.each(LOSING_POLICIES)('a backfill of several times with %s is refused, and so is its dry run', (overlap) =>
    expectRefusal({ overlap }, 'backfillOverlaps'),
  );

  it('a backfill of one time with the policy skip is refused only if that time would be skipped', async () => {
    const oneTime = { through: '2026-01-01T00:00', overlap: 'OVERLAP_POLICY_SKIP' } as const;
    expect(await backfill(oneTime)).toMatchObject({ fired: 1 });
    await expectRefusal(oneTime, 'backfillOverlaps');
  });

  it('a pause halfway does not stop a backfill', async () => {
    const toggle = (commands: number) =>
      commands === 1 && repairs.apply({ type: 'pauseSchedule', scheduleId: 's', paused: false, reason: '' });
    await backfill({}, toggle);
    expect(repairs.firedCount('s')).toBe(TIMES);
  });

  it('an edit halfway fails a backfill, whose key then fires the rest', async () => {
    const edit = (commands: number) => commands === 1 && repairs.define('s', { ...HOURLY, keepRuns: 3 });
    await expect(backfill({ idempotencyKey: 'k' }, edit)).rejects.toMatchObject({ reason: 'BACKFILL_INCOMPLETE' });
    expect(await backfill({ idempotencyKey: 'k' })).toMatchObject({ fired: TIMES, skipped: 0 });
    expect(repairs.firedCount('s')).toBe(TIMES);
  });
});

it('a backfill fires nothing if the room goes just before its first command', async () => {
  await begin();
  await expect(backfill({}, () => capQueue(1_200))).rejects.toMatchObject({ facts: { code: 'queueCapTooSmall' } });
  expect(repairs.firedCount('s')).toBe(0);
});

it('a backfill fires all times if the room goes after its first command', async () => {
  await begin();
  await backfill({}, (commands) => commands === 1 && capQueue(1_200));
  expect(repairs.firedCount('s')).toBe(TIMES);
});

it('at feature level 18, a backfill whose queue fills up halfway fails instead of reporting success', async () => {
  await begin(18);
  await expect(backfill({}, () => capQueue(1_200))).rejects.toMatchObject({ reason: 'BACKFILL_INCOMPLETE' });
});

it.each([
  [0, 0],
  [1, 1_000],
])('a backfill of missing times stops if another overtakes it after %d commands', async (position, ownRuns) => {
  await begin();
  const overtake = (commands: number) => commands === position && repairs.backfill('s', '2026-03-01', '2026-03-01');
  await expect(backfill({ missing: true }, overtake)).rejects.toThrow(BackfillOvertakenError);
  expect(repairs.firedCount('s')).toBe(ownRuns + 24);
});

it('the commands of a backfill of missing times do not overtake each other', async () => {
  await begin();
  expect(await backfill({ missing: true })).toMatchObject({ fired: TIMES });
});
