// A job scheduler is a schedule. The cluster fires it, so no delayed job stands for its next run.
import type { IQueueBackend, JobsOptions } from 'bullmq';
import type { Schedule, ScheduleFilter } from '../../index.js';
import { ignoring, refuse, retryOnConflict } from '../errors.js';
import { setLimitKey } from '../jobs/limit-key.js';
import { specOf } from '../jobs/spec.js';
import { collect, mapInParallel, rangeOf } from '../lists.js';
import { handlerOf } from '../names.js';
import type { Scope } from '../scope.js';
import { scheduleIdOf } from './ids.js';
import { pendingRuns, removeRun } from './pending-runs.js';
import type { Repeat } from './times.js';
import { findSchedule, templateOf, upsertScheduler } from './upsert.js';

function filterOf({ queue }: Scope): ScheduleFilter {
  return { prefix: `${queue}/`, handler: handlerOf(queue) };
}

export function schedulesOf(scope: Scope): Promise<Schedule[]> {
  return collect(scope.client.schedules.list(filterOf(scope)));
}

/** After its last run, a scheduler keeps the time of that run. */
function nextMs({ nextNominalMs, decidedThroughMs }: Schedule): number {
  return nextNominalMs ?? decidedThroughMs;
}

export function schedulerMethods(scope: Scope, queueName: string) {
  const { client } = scope;
  const find = (id: string) => findSchedule(scope, scheduleIdOf(scope, id));

  async function fieldsOf(schedule: Schedule): Promise<Record<string, string>> {
    const { name, data, opts } = await templateOf(scope, schedule);
    const { repeat, ...options } = opts;
    const fields = {
      name,
      ic: schedule.counts.fired + schedule.counts.caughtUp + Number(schedule.nextNominalMs !== undefined),
      data: JSON.stringify(data),
      opts: JSON.stringify(options),
      ...repeat,
    };
    const given = Object.entries(fields).filter(([, value]) => value !== null && value !== '{}');
    return Object.fromEntries(given.map(([field, value]) => [field, String(value)]));
  }

  return {
    async addJobScheduler(id, firstMs, data, options, { name, ...given }, nextOptions) {
      const repeat = given as Repeat;
      // BullMQ numbers the next run from 1, or after the option `count`.
      const { count = 1, utc } = (nextOptions as { repeat?: { count?: number; utc?: boolean } }).repeat ?? {};
      if (utc) refuse("BullMQ 5's option utc", "use tz: 'UTC'");
      // BullMQ ignores these options in a template, which may have them from the queue's defaults.
      const { jobId: _jobId, delay: _delay, deduplication: _deduplication, ...opts }: JobsOptions = options;
      const template = {
        name,
        data: JSON.parse(data) as unknown,
        opts: { ...opts, repeat },
        repeatJobKey: id,
        db: scope.db,
      };
      const job = setLimitKey(specOf(scope.queue, template), scope.limitKey, { queueName, name, data: template.data });
      const startsByDate = repeat.startDate ? repeat.startDate <= Date.now() : !repeat.offset;
      const startsNow = repeat.every ? startsByDate : nextOptions.delay === 0;
      const limit = Math.floor(repeat.limit ?? Infinity) - count + 1;
      const scheduleId = scheduleIdOf(scope, id);
      const { jobId, nextNominalMs } = await upsertScheduler(scope, {
        scheduleId,
        template,
        job,
        repeat,
        startsNow,
        limit,
      });
      if (jobId) return [jobId, 0];
      const runAtMs = nextNominalMs ?? firstMs ?? 0;
      return [`repeat:${id}:${runAtMs}`, Math.max(0, runAtMs - Date.now())];
    },

    /** BullMQ expects 0 if the scheduler has existed. */
    async removeJobScheduler(id) {
      const schedule = await find(id);
      if (!schedule || !(await client.schedules.delete(schedule.scheduleId).catch(ignoring('notFound')))) return 1;
      // BullMQ removes a job that was delayed until its time, but not one that an upsert has added without a delay.
      const triggered = new Set(schedule.ledger.filter(({ origin }) => origin === 'trigger').map(({ jobId }) => jobId));
      await retryOnConflict(async () => {
        for (const run of await pendingRuns(scope, schedule.scheduleId)) {
          if (!triggered.has(run.jobId) || run.waitReason === 'overlap') await removeRun(scope, run);
        }
      });
      return 0;
    },

    isJobScheduler: async (id) => (await find(id)) !== undefined,
    getJobSchedulersCount: () => client.schedules.count(filterOf(scope)),

    async getJobScheduler(id) {
      const schedule = await find(id);
      if (!schedule) return [null, null];
      return [Object.entries(await fieldsOf(schedule)).flat(), String(nextMs(schedule))];
    },

    async getJobSchedulerData(id) {
      const schedule = await find(id);
      return schedule ? fieldsOf(schedule) : {};
    },

    async getJobSchedulersRange(start, end, ascending) {
      const all = (await schedulesOf(scope)).sort((left, right) => nextMs(left) - nextMs(right));
      const pairs = await mapInParallel(rangeOf(ascending ? all : all.reverse(), start, end), async (schedule) => [
        (await templateOf(scope, schedule)).repeatJobKey ?? '',
        String(nextMs(schedule)),
      ]);
      return pairs.flat();
    },
  } satisfies Partial<IQueueBackend>;
}
