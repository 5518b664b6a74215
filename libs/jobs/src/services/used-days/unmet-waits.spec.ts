import type { JobId, Step } from '../../model/records/jobs/job.js';
import { aRunWait, day } from '../../features/run-waits/run-waits.spec-support.js';
import { aStep } from '../../features/workflows/workflows.spec-support.js';
import { needing, Reports } from './used-days.spec-support.js';

const OPTIONAL: Step = { ...aRunWait('orders', { timeoutMs: 1_000 }), allowFailure: true };
/** The wait is skipped once `check` has succeeded. */
const SKIPPED = [aStep('check'), { ...aRunWait('orders'), needs: { check: 'failed' } } as Step];
const SEND = needing('send', 'orders');
const ARRIVED = `orders ${day(2)} arrived`;

it.each<[string, (reports: Reports, runId: JobId) => unknown]>([
  ['timed out', (reports) => reports.pass(1_000)],
  ['was rejected', (reports, runId) => reports.signal(runId, { rejected: true })],
  ['was cancelled', (reports, jobId) => reports.command({ type: 'cancelJob', jobId, part: 0, reason: '' })],
  ['was signalled', (reports, runId) => reports.signal(runId)],
])('a run that went on after its wait %s is outdated once the day has succeeded', (_how, endWait) => {
  const reports = new Reports([OPTIONAL, SEND]);
  const runId = reports.trigger('report', day(2));
  endWait(reports, runId);
  reports.work(runId);
  reports.runDay('orders', day(2), 'failed');
  expect([reports.job(runId).state, reports.outdated(runId)]).toEqual(['succeeded', undefined]);
  reports.runDay('orders', day(2));
  expect(reports.outdated(runId)).toBe(ARRIVED);
  expect(reports.machine.outdatedRuns('report')).toMatchObject([{ jobId: runId }]);
});

it.each([
  [14, undefined],
  [15, ARRIVED],
])('at feature level %i, a run that left its work out after a timeout is outdated by %s', (level, cause) => {
  const reports = new Reports([OPTIONAL, aStep('send', { orders: 'ran' })], undefined, level);
  const runId = reports.trigger('report', day(2));
  reports.pass(1_000);
  reports.runDay('orders', day(2));
  expect([reports.job(runId).state, reports.outdated(runId)]).toEqual(['succeeded', cause]);
});

it.each(['timeout', 'signal'])('a step that starts after the late day does not excuse one skipped at a %s', (how) => {
  const load = aStep('load', { orders: 'ran' }, { when: 'orders.outcome == "succeeded"' });
  const reports = new Reports([OPTIONAL, load, aStep('slow'), aStep('send', { load: 'succeeded', slow: 'succeeded' })]);
  const runId = reports.trigger('report', day(2));
  if (how === 'timeout') reports.pass(1_000);
  else reports.signal(runId);
  reports.runDay('orders', day(2));
  reports.run(runId, 2);
  reports.work(runId);
  expect(reports.outdated(runId)).toBe(ARRIVED);
});

it('a run whose range has timed out has still used the days that were there', () => {
  const range = aRunWait('orders', { timeoutMs: 1_000, throughDaysBefore: 1 });
  const reports = new Reports([{ ...range, allowFailure: true }, SEND]);
  reports.runDay('orders', day(1));
  const runId = reports.trigger('report', day(2));
  reports.pass(1_000);
  reports.work(runId);
  reports.trigger('orders', day(1));
  expect(reports.outdated(runId)).toBe(`orders ${day(1)} runsAgain`);
});

it.each([
  ['succeeded', ARRIVED],
  ['ran', undefined],
])('a skipped wait outdates its run only if a step behind it has run: needs %s', (need, cause) => {
  const reports = new Reports([...SKIPPED, aStep('send', { orders: need })]);
  const runId = reports.trigger('report', day(2));
  reports.run(runId, 0);
  if (need === 'succeeded') reports.work(runId);
  reports.runDay('orders', day(2));
  expect([reports.job(runId).state, reports.outdated(runId)]).toEqual(['succeeded', cause]);
});

it.each(['success', 'signal', 'cancellation'])('in a repair, a skipped wait holds steps back until a %s', (end) => {
  const reports = new Reports([...SKIPPED, SEND]);
  const repair = { isRepair: true, repairSlot: reports.machine.appliedSlot } as const;
  const [ordersId] = reports.backfill('orders', [day(2)], repair);
  const [runId = ''] = reports.backfill('report', [day(2)], repair);
  reports.run(runId, 0);
  expect(reports.machine.heldBackBy(reports.job(runId))).toMatchObject({ step: 'send', date: day(2) });
  if (end === 'success') reports.work(ordersId);
  if (end === 'signal') reports.signal(runId, { part: 1 });
  if (end === 'cancellation') reports.cancel(ordersId);
  else reports.work(runId);
  const state = end === 'cancellation' ? 'cancelled' : 'succeeded';
  expect([reports.job(runId).state, reports.outdated(runId)]).toEqual([state, undefined]);
});

it('a failed wait records which days of a range across two months were missing or running again', () => {
  const range = aRunWait('orders', { timeoutMs: 1_000, throughDaysBefore: 4 });
  const reports = new Reports([{ ...range, allowFailure: true }, SEND]);
  for (const date of ['2023-10-29', '2023-10-31', day(1), day(2)]) reports.runDay('orders', date);
  reports.trigger('orders', day(1));
  const runId = reports.trigger('report', day(2));
  reports.pass(1_000);
  expect(reports.job(runId).parts?.notes[0]?.use?.days).toBe('ususu');
});
