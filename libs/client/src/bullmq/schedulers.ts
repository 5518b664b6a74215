// A job scheduler is a schedule. The cluster fires it, so no delayed job stands for its next run.
import { randomUUID } from 'node:crypto';
import type { IQueueBackend, JobsOptions } from 'bullmq';
import type { Schedule, ScheduleSpec, ScheduleTiming } from '../index.js';
import { ignoring, refuse, retryOnConflict } from './errors.js';
import { loadEnvelope, type Envelope } from './jobs/envelope.js';
import { specOf } from './jobs/spec.js';
import { collect, mapInParallel, rangeOf } from './lists.js';
import { handlerOf, safeName } from './names.js';
import type { Scope } from './scope.js';

const SECOND_MS = 1_000;
const TIMES_PER_PREVIEW = 100;
const MAX_PATTERN_LIMIT = 10_000;

/** A scheduler's options as BullMQ passes them, with its dates in Unix milliseconds. */
interface Repeat {
  readonly pattern?: string;
  readonly tz?: string;
  readonly every?: number;
  readonly offset?: number;
  readonly limit?: number;
  readonly startDate?: number;
  readonly endDate?: number;
}

type Times = Pick<ScheduleSpec, 'timing' | 'startAtMs' | 'endAtMs'>;

export async function schedulesOf({ client, queue }: Scope): Promise<Schedule[]> {
  const all = await collect(client.schedules.list());
  return all.filter(
    ({ scheduleId, spec }) => scheduleId.startsWith(`${queue}/`) && spec.job.handler?.handler === handlerOf(queue),
  );
}

/** Returns the times at which the cluster fires. With `runsNow`, one run is triggered besides. */
async function timesOf(scope: Scope, repeat: Repeat, runsNow: boolean): Promise<Times> {
  const { pattern = '', tz, every, offset, limit = Infinity, startDate = 0, endDate = Infinity } = repeat;
  const runs = limit - (runsNow ? 1 : 0);
  let startAtMs = Math.max(Date.now(), startDate) + (every ? 0 : 1);
  let timing: ScheduleTiming;
  let lastMs: number;
  if (every) {
    const everyMs = Number(every);
    if (everyMs % SECOND_MS !== 0)
      refuse('An interval that is not a whole number of seconds', 'round the option every');
    if (runsNow) startAtMs += everyMs;
    else if (offset && !startDate) startAtMs = Math.ceil((startAtMs - offset) / everyMs) * everyMs + offset;
    startAtMs = Math.ceil(startAtMs / SECOND_MS) * SECOND_MS;
    timing = { everyMs, offsetMs: startAtMs % everyMs };
    lastMs = startAtMs + (runs - 1) * everyMs;
  } else {
    timing = { cron: pattern, timeZone: tz ?? Intl.DateTimeFormat().resolvedOptions().timeZone };
    lastMs = runs === Infinity ? Infinity : await timeOfRun(scope, timing, startAtMs - 1, runs);
  }
  const endAtMs = Math.min(lastMs + 1, endDate);
  if (runs === 0 || endAtMs <= startAtMs) return { timing: { onRequest: true } };
  return { timing, startAtMs, ...(endAtMs < Infinity && { endAtMs }) };
}

async function timeOfRun({ client }: Scope, timing: ScheduleTiming, startMs: number, run: number): Promise<number> {
  if (run > MAX_PATTERN_LIMIT) refuse(`A pattern with a limit above ${MAX_PATTERN_LIMIT}`, 'use endDate');
  let afterMs = startMs;
  for (let left = run; left > 0; left -= TIMES_PER_PREVIEW) {
    const times = await client.schedules.preview(timing, { afterMs, count: Math.min(left, TIMES_PER_PREVIEW) });
    afterMs = times.at(-1) ?? afterMs;
  }
  return afterMs;
}

export function schedulerMethods(scope: Scope) {
  const { client, queue } = scope;
  const scheduleIdOf = (id: string) => `${queue}/${safeName(id)}`;
  const find = (id: string) => client.schedules.get(scheduleIdOf(id)).catch(ignoring('notFound'));
  const templateOf = ({ scheduleId, spec }: Schedule) => loadEnvelope(client, { scheduleId }, spec.job);

  /** Creates or updates the schedule. Returns whether its first run is due at once. */
  async function upsert(id: string, template: Envelope, repeat: Repeat, isDue: boolean): Promise<boolean> {
    const job = specOf(queue, template);
    const old = await find(id);
    // Programs upsert their schedulers at each start, which must neither shift the runs nor add one.
    const keepsTimes =
      old?.nextNominalMs !== undefined &&
      JSON.stringify((await templateOf(old)).opts.repeat) === JSON.stringify(repeat);
    const times = keepsTimes ? old.spec : await timesOf(scope, repeat, isDue);
    await client.schedules.set(
      scheduleIdOf(id),
      { overlap: 'bufferOne', ...times, job },
      { ifRevision: old?.revision ?? 0 },
    );
    // `immediately` asks for a run with each upsert.
    return isDue && (!keepsTimes || repeat.pattern !== undefined);
  }

  async function fieldsOf(schedule: Schedule): Promise<Record<string, string>> {
    const { name, data, opts } = await templateOf(schedule);
    const { repeat, ...options } = opts;
    const fields = {
      name,
      ic: schedule.counts.fired + 1,
      data: JSON.stringify(data),
      opts: JSON.stringify(options),
      ...repeat,
    };
    const given = Object.entries(fields).filter(([, value]) => value !== null && value !== '{}');
    return Object.fromEntries(given.map(([field, value]) => [field, String(value)]));
  }

  return {
    async addJobScheduler(id, nextMs, data, options, { name, ...given }, nextOptions) {
      const repeat = given as Repeat;
      // BullMQ ignores these options in a template, which may have them from the queue's defaults.
      const { jobId: _jobId, delay: _delay, deduplication: _deduplication, ...opts }: JobsOptions = options;
      const template = { name, data: JSON.parse(data) as unknown, opts: { ...opts, repeat }, repeatJobKey: id };
      const startsNow = repeat.startDate ? repeat.startDate <= Date.now() : !repeat.offset;
      const isDue = repeat.every ? startsNow : nextOptions.delay === 0;
      if (await retryOnConflict(() => upsert(id, template, repeat, isDue))) {
        const { jobId } = await client.schedules.trigger(scheduleIdOf(id), {
          idempotencyKey: `synod-auto-${randomUUID()}`,
        });
        if (jobId) return [jobId, 0];
      }
      const runAtMs = (await find(id))?.nextNominalMs ?? nextMs ?? 0;
      return [`repeat:${id}:${runAtMs}`, Math.max(0, runAtMs - Date.now())];
    },

    /** BullMQ expects 0 if the scheduler has existed. */
    async removeJobScheduler(id) {
      const schedule = scheduleIdOf(id);
      if (!(await client.schedules.delete(schedule).catch(ignoring('notFound')))) return 1;
      // BullMQ removes the next job too, which here is the one that waits behind an unfinished run.
      for await (const { jobId, revision, waitReason } of client.list({ queue, schedule, states: ['waiting'] })) {
        if (waitReason === 'overlap')
          await client.cancel(jobId, { ifRevision: revision }).catch(ignoring('aborted', 'notFound'));
      }
      return 0;
    },

    isJobScheduler: async (id) => (await find(id)) !== undefined,
    getJobSchedulersCount: async () => (await schedulesOf(scope)).length,

    async getJobScheduler(id) {
      const schedule = await find(id);
      if (!schedule) return [null, null];
      return [Object.entries(await fieldsOf(schedule)).flat(), schedule.nextNominalMs?.toString() ?? null];
    },

    async getJobSchedulerData(id) {
      const schedule = await find(id);
      return schedule ? fieldsOf(schedule) : {};
    },

    async getJobSchedulersRange(start, end, ascending) {
      const nextMs = (schedule: Schedule) => schedule.nextNominalMs ?? schedule.decidedThroughMs;
      const all = (await schedulesOf(scope)).sort((left, right) => nextMs(left) - nextMs(right));
      const pairs = await mapInParallel(rangeOf(ascending ? all : all.reverse(), start, end), async (schedule) => [
        (await templateOf(schedule)).repeatJobKey ?? '',
        String(nextMs(schedule)),
      ]);
      return pairs.flat();
    },
  } satisfies Partial<IQueueBackend>;
}
