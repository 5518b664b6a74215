import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { aScheduleSpec, Driver, START_MS } from '../../testing/machine.spec-support.js';
import { MAX_KEPT_DECISIONS } from '../../model/records/schedules/schedule.js';
import { MAX_WORKDAY_SETS } from '../../model/records/schedules/workdays.js';

const DAYS = { weekdays: ['mon'], except: [], also: [] };

const setDays = (driver: Driver, name: string, except: readonly string[] = []) =>
  driver.command({ type: 'setWorkdays', name, days: { ...DAYS, except } });

const setSchedule = (driver: Driver, workdays: string) =>
  driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec({ workdays }), paused: false });

function begun(): Driver {
  const driver = new Driver();
  driver.raiseLevel();
  setDays(driver, 'de');
  setDays(driver, 'at');
  setSchedule(driver, 'de');
  return driver;
}

/** Advances the clock by a second, and returns the command that skips that time as a day off. */
function nextDayOff(driver: Driver) {
  driver.nowMs += 1_000;
  const { revision = 0, decidedThroughMs: afterMs = 0 } = driver.machine.schedule('s') ?? {};
  const nominalMs = [driver.nowMs];
  const due = { scheduleId: 's', revision, afterMs, nominalMs, more: false, dayOffMs: nominalMs };
  return { type: 'fireSchedules', due: [due] } as const;
}

describe('a set of working days', () => {
  it('needs feature level 10, as does every command that refers to one', () => {
    const driver = new Driver();
    driver.command({ type: 'setFeatureLevel', level: 9 });
    const backfill = { scheduleId: 's', revision: 1, nominalMs: [START_MS], overlap: 'skip' } as const;
    const replies = [
      setDays(driver, 'de'),
      setSchedule(driver, 'de'),
      driver.command({ type: 'deleteWorkdays', name: 'de' }),
      driver.command(nextDayOff(driver)),
      driver.command({ type: 'backfillSchedule', ...backfill, dayOffMs: [START_MS] }),
    ];
    for (const reply of replies) expect(reply).toMatchObject({ refusal: { code: 'featureLevelTooLow', needed: 10 } });
  });

  it('must exist before a schedule names it, and stays while a schedule does', () => {
    const driver = begun();
    const remove = () => driver.command({ type: 'deleteWorkdays', name: 'de' });
    expect(setSchedule(driver, 'fr')).toMatchObject({ refusal: { code: 'workdaysUnknown', known: ['at', 'de'] } });
    expect(remove()).toMatchObject({ refusal: { code: 'workdaysInUse', scheduleIds: ['s'] } });
    setSchedule(driver, 'at');
    expect(remove()).toMatchObject({ change: 'deleted' });
    expect(remove()).toMatchObject({ refusal: { code: 'workdaysUnknown', known: ['at'] } });
  });

  it('is refused beyond the limit, while existing sets can still change', () => {
    const driver = begun();
    for (let count = 2; count < MAX_WORKDAY_SETS; count += 1) setDays(driver, `set-${count}`);
    expect(setDays(driver, 'more')).toMatchObject({ refusal: { code: 'tooManyWorkdays' } });
    expect(setDays(driver, 'de', ['2026-12-25'])).toMatchObject({ change: 'updated' });
  });

  it('voids the runs that were judged before it changed, and only those', () => {
    const driver = begun();
    const current = nextDayOff(driver);
    expect(setDays(driver, 'de')).toMatchObject({ change: 'unchanged' });
    setDays(driver, 'at', ['2026-12-25']);
    expect(driver.command(current)).toMatchObject({ refusals: [undefined] });
    const outdated = nextDayOff(driver);
    setDays(driver, 'de', ['2026-12-25']);
    expect(driver.command(outdated)).toMatchObject({ refusals: ['scheduleChanged'] });
  });

  it('is named in the ledger lines that it caused, also in a full ledger and after a restore', () => {
    const driver = begun();
    for (let count = 0; count < MAX_KEPT_DECISIONS; count += 1) {
      driver.command({ type: 'triggerSchedule', scheduleId: 's', overlap: 'allowAll' });
    }
    driver.command(nextDayOff(driver));
    driver.command(nextDayOff(driver));
    setSchedule(driver, 'at');
    driver.command(nextDayOff(driver));
    const { machine, options } = driver;
    const restored = restoreJobsStateMachine(options, machine.appliedSlot, machine.records(), machine.stateHash());
    expect(restored.workdaySets()).toEqual(machine.workdaySets());
    const lines = restored.schedule('s')?.ledger.slice(-3);
    expect(lines?.map(({ outcome, count, workdays }) => [outcome, count, workdays])).toEqual([
      ['fired', 1, undefined],
      ['skipped', 2, 'de'],
      ['skipped', 1, 'at'],
    ]);
  });
});
