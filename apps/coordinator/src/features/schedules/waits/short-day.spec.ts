import type { Command } from '@synod/jobs';
import { aCall } from '../../../testing/pipelines.spec-support.js';
import { afterWaits, march, Repairs } from '../repair.spec-support.js';
import { strandingWarningsOfPlan } from './stranded-runs.js';

const REPORT = { cron: '0 23 * * *', job: afterWaits({ schedule: 'orders' }) };

let cluster: Repairs;

/** Sets up a Wednesday noon, by which the morning's runs of `orders` have succeeded. */
async function atNoon(cron: string): Promise<void> {
  cluster = new Repairs();
  cluster.state.nowMs += 12 * 3_600_000;
  await cluster.define('orders', { cron });
  await cluster.define('report', REPORT);
  cluster.apply({ type: 'pauseSchedule', scheduleId: 'orders', paused: false, reason: '' });
  await cluster.complete('orders', 25);
}

async function warningsOf(cron: string, ...others: Command[]): Promise<string[]> {
  const commands = [await cluster.definition('orders', { cron }), ...others];
  return [...(await strandingWarningsOfPlan(cluster.view, commands, aCall(), cluster.state.nowMs)).values()].flat();
}

it.each([
  ['0 0,18,22 * * *', '1 0,18,22 * * *', 'at 22:00 UTC.*no longer has that time.*backfill.*--missing'],
  ['0 0,22 * * *', '0 0 * * *', 'at 22:00 UTC'],
  ['0 22 * * *', '0 2 * * *', 'has passed.*trigger'],
  ['0 22 * * *', '0 2,22 * * *', 'at 02:00 UTC.*backfill'],
  ['0 22 * * *', '0 22 * * MON', 'no time on that day'],
])('an edit from "%s" to "%s" says what today lacks, although no run waits yet', async (before, after, text) => {
  await atNoon(before);
  expect(await warningsOf(after)).toEqual([expect.stringMatching(`report will wait.*${march(25)}.*${text}`)]);
});

it.each([
  ['0 2 * * *', '0 3 * * *'],
  ['0 22 * * *', '0 21 * * *'],
  ['0 0,22 * * *', '0 0,6,22 * * *'],
])('an edit from "%s" to "%s" leaves today all of its runs, and gets no warning', async (before, after) => {
  await atNoon(before);
  expect(await warningsOf(after)).toEqual([]);
});

it('a second edit warns of the further time that it takes from today', async () => {
  await atNoon('0 0,18,22 * * *');
  await cluster.define('orders', { cron: '0 0,18 * * *' });
  expect(await warningsOf('0 0,19 * * *')).toEqual([expect.stringContaining('at 18:00 UTC')]);
});

it('the warning about today names the schedules that need the day once the whole plan is carried out', async () => {
  await atNoon('0 22 * * *');
  const onMondays = await cluster.definition('report', { ...REPORT, cron: '0 23 * * MON' });
  expect(await warningsOf('0 22 * * MON', onMondays)).toEqual([]);
  const created = await cluster.definition('audit', REPORT);
  expect(await warningsOf('0 22 * * MON', onMondays, created)).toEqual([expect.stringContaining('so audit will wait')]);
});
