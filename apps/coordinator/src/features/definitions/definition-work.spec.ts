import type { ScheduleRecord, SetSchedule } from '@synod/jobs';
import { aCall, TestPipelines, waitingFor } from '../../testing/pipelines.spec-support.js';
import { WorkPerTurn } from '../../testing/turns.spec-support.js';
import { proposeUnlessWaitsBreak, strandingWarningsOfPlan } from '../schedules/index.js';
import { FutureSchedules } from './future-schedules.js';

const LENGTH = 60;
const DAILY = { cron: '0 3 * * *' };

let cluster: TestPipelines;

// Each schedule of the chain waits for the one before it.
beforeEach(async () => {
  cluster = new TestPipelines();
  await cluster.define('s0', DAILY);
  for (let index = 1; index <= LENGTH; index += 1) {
    await cluster.define(`s${index}`, { ...DAILY, job: waitingFor({ schedule: `s${index - 1}` }) });
  }
});

/** Returns a command that gives a schedule the definition of the chain's last one. */
function likeLast(scheduleId: string): SetSchedule {
  const { spec } = cluster.view.schedule(`s${LENGTH}`) as ScheduleRecord;
  return { type: 'setSchedule', scheduleId, spec, paused: false };
}

it('a plan searches a chain of upstreams once, not for each schedule that waits for the chain', () => {
  const commands = Array.from({ length: LENGTH }, (_, index) => likeLast(`new${index}`));
  const reads = jest.spyOn(cluster.view, 'schedule');
  const future = new FutureSchedules(cluster.view, commands, aCall());
  expect(commands.flatMap((command) => future.problemOf(command) ?? [])).toEqual([]);
  expect(reads.mock.calls.length).toBeLessThan(10 * LENGTH);
});

it('a plan finds a cycle that leads through schedules outside the plan', () => {
  const command = likeLast('s0');
  expect(new FutureSchedules(cluster.view, [command], aCall()).problemOf(command)).toContain(`s${LENGTH - 1}`);
});

it.each(['new', `s${LENGTH}`])('setting the schedule %s, which can close no cycle, searches no chain', async (id) => {
  const command = likeLast(id);
  const reads = jest.spyOn(cluster.view, 'schedule');
  const modules = { view: cluster.view, readPoint: () => Promise.resolve() };
  await proposeUnlessWaitsBreak(modules, command, aCall(), () => Promise.resolve());
  expect(reads.mock.calls.length).toBeLessThan(10);
});

it('the search for the runs that a large plan strands reads a bounded number of schedules in each turn', async () => {
  const commands = Array.from({ length: 2_000 }, (_, index) => likeLast(`other${index}`));
  const stored = cluster.view.schedule('s0');
  const reads = new WorkPerTurn();
  jest.spyOn(cluster.view, 'schedule').mockImplementation(() => {
    reads.count();
    return stored;
  });
  await strandingWarningsOfPlan(cluster.view, commands, aCall(), cluster.state.nowMs);
  expect(reads.total).toBeGreaterThanOrEqual(commands.length);
  expect(reads.most).toBeLessThan(500);
});
