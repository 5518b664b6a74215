import { setTimeout as pause } from 'node:timers/promises';
import { PAGE_MAX_JOBS } from '@synod/wire';
import { timed } from '../report.js';
import { untilTrue } from '../stalls/waiting.js';
import type { Testbed } from './calls/context.js';
import { forEachIndex } from './large-state.js';
import type { Meter } from './meter.js';
import { DAY_MS, HOURLY, ordinarySchedule, scheduleIdAt } from './specs.js';
import { MEASURED } from './testbed.js';

/** How many changes of schedules are timed, to estimate when all schedules can be ready to fall due. */
const TIMED_CHANGES = 500;

/** What a coordinator does without a gRPC call. */
export const BACKGROUND_WORK: Record<string, (testbed: Testbed, meter: Meter) => Promise<unknown>> = {
  '/metrics': (testbed, meter) => meter.measure('a scrape', () => httpGet(testbed, '/metrics')),

  async '/v1/jobs'(testbed, meter) {
    for (const filter of ['queue=history', 'queue=workflows', `schedule=${HOURLY}`]) {
      const path = `/v1/jobs?${filter}&pageSize=${PAGE_MAX_JOBS}&view=full`;
      await meter.measure(`a full page with ${filter}`, () => httpGet(testbed, path));
    }
  },

  async 'background loops'({ api, sizes }, meter) {
    const moveSchedules = (count: number, atMs: number) =>
      forEachIndex(count, (index) => {
        const spec = { job: ordinarySchedule(index).job, everyMs: DAY_MS, offsetMs: atMs % DAY_MS, lateMs: 1_000 };
        return api.call('SetSchedule', { scheduleId: scheduleIdAt(index), spec });
      });
    const timedCount = Math.min(TIMED_CHANGES, sizes.schedules);
    const { from, to } = await timed(() => moveSchedules(timedCount, Date.now() + DAY_MS / 2));
    const expectedMs = ((to - from) * sizes.schedules) / timedCount;
    const dueAtMs = Date.now() + 5_000 + Math.round(1.5 * expectedMs);
    await moveSchedules(sizes.schedules, dueAtMs);
    if (Date.now() >= dueAtMs) throw new Error('the schedules fell due too early: measure on a quieter machine');
    await meter.measure('all schedules fall due at once, and become late', async () => {
      await pause(Math.max(0, dueAtMs - Date.now()));
      await untilTrue('all schedules to fire', async () => {
        await pause(1_000);
        const { total } = await api.call('CountJobs', { filter: { queue: 'reports' } });
        return Number(total) >= sizes.schedules;
      });
    });
  },
};

async function httpGet({ cluster }: Testbed, path: string): Promise<void> {
  const response = await fetch(cluster.httpOf(MEASURED) + path);
  await response.arrayBuffer();
  if (!response.ok) throw new Error(`the status is ${response.status}`);
}
