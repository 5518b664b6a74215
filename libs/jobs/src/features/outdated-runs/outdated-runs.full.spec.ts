import { addDays, datesFrom } from '../../model/records/schedules/dates.js';
import { MAX_REMEMBERED_DAYS } from '../../model/tables/schedules/run-uses.js';
import { anEnd, aScheduleSpec, aSpec, aWorker, Driver } from '../../testing/machine.spec-support.js';
import { aRunWait, day } from '../run-waits/run-waits.spec-support.js';
import { aWorkflow } from '../workflows/workflows.spec-support.js';

describe('a schedule that waits for its own yesterday', () => {
  it('passes a change on through years of days, and remembers a bounded number of them', () => {
    const driver = new Driver();
    driver.raiseLevel();
    driver.open(aWorker('w1'));
    const job = aSpec(aWorkflow(aRunWait('total', { daysBefore: 1 }), aRunWait('orders')));
    driver.command({ type: 'setSchedule', scheduleId: 'orders', spec: aScheduleSpec(), paused: false });
    driver.command({ type: 'setSchedule', scheduleId: 'total', spec: aScheduleSpec({ job }), paused: false });
    // Checking the invariants after each of these entries would take minutes.
    const { machine } = driver;
    const apply = (command: Parameters<Driver['envelope']>[0]) =>
      machine.apply(machine.appliedSlot + 1, [driver.envelope(command)]);
    const trigger = (scheduleId: string, date: string): string => {
      const [reply] = apply({ type: 'triggerSchedule', scheduleId, date, today: day(30) }).replies;
      return reply?.type === 'scheduleTriggered' ? (reply.jobId ?? '') : '';
    };
    const runOrders = (date: string): void => {
      const jobId = trigger('orders', date);
      apply({ type: 'assignJobs', assignments: [driver.proposal(jobId, 'w1')] });
      const report = { ...driver.attemptOf(jobId), startedAtMs: 1, finishedAtMs: 1, end: anEnd('succeeded') };
      apply({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [report] });
    };
    const dates = datesFrom('2020-01-01', addDays('2020-01-01', MAX_REMEMBERED_DAYS + 9));
    for (const date of dates) {
      runOrders(date);
      trigger('total', date);
    }
    expect(machine.outdatedRuns('total')).toEqual([]);
    runOrders(dates.at(-1_000) ?? '');
    expect(machine.outdatedRuns('total', dates.at(-1))).toMatchObject([{ outdated: { cause: 'outdated' } }]);
    expect(machine.outdatedRuns('total')).toHaveLength(1_000);
    expect(machine.datesWithRuns('total')).toEqual(dates.slice(10));
    machine.checkInvariants();
  });
});
