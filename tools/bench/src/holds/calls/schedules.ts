import assert from 'node:assert/strict';
import { untilFinished } from '../large-state.js';
import {
  DAILY,
  DAY_MS,
  daysAgo,
  handlerJob,
  HOURLY,
  listOf,
  ordinarySchedule,
  scheduleIdAt,
  WEEKDAYS,
  WORKDAYS,
  workflowJob,
} from '../specs.js';
import type { Calls, Testbed } from './context.js';

/** The calls of ScheduleService and DefinitionService. */
export const SCHEDULE_CALLS = {
  async GetSchedule({ send }) {
    for (const scheduleId of [DAILY, HOURLY]) await send(scheduleId, { scheduleId });
  },

  async ListSchedules({ send }) {
    await send('a full page', { pageSize: 1_000 });
    await send('a count', { pageSize: 1, prefix: '' });
  },

  async PreviewSchedule({ send }) {
    await send('working days', { scheduleId: scheduleIdAt(0), count: 1_000 });
    await send('a monthly time', { cron: '30 2 1 * *', timeZone: 'America/New_York', count: 1_000 });
  },

  GetCalendar: ({ send }) => send('a month', { fromMs: Date.now() - 15 * DAY_MS, toMs: Date.now() + 15 * DAY_MS }),

  async ListScheduleDays(context) {
    for (const scheduleId of [DAILY, HOURLY])
      await context.send(`a year of ${scheduleId}`, { scheduleId, ...lastYear(context) });
  },

  ListScheduleRuns: ({ send }) => send('a full page', { scheduleId: HOURLY }),

  GetRecentRuns: ({ send }) => send('a full page', { scheduleIds: [DAILY, HOURLY, ...listOf(98, scheduleIdAt)] }),

  GetDependents: (context) => context.send('a year', { scheduleId: DAILY, ...lastYear(context) }),

  async BackfillSchedule(context) {
    const { send, api, sizes } = context;
    const overlap = 'OVERLAP_POLICY_ALLOW_ALL';
    const day = daysAgo(Math.ceil(sizes.days / 10) + 1);
    await send('the plan to repair a year', {
      scheduleId: DAILY,
      ...lastYear(context),
      downstream: true,
      dryRun: true,
    });
    await send('the repair of a day', { scheduleId: DAILY, from: day, through: day, downstream: true, overlap });
    await untilFinished(api, { schedule: HOURLY });
    await send('a year of hourly runs', { scheduleId: HOURLY, ...lastYear(context), overlap });
    await untilFinished(api, { schedule: HOURLY });
  },

  async TriggerSchedule({ send, sizes }) {
    const { jobId, reason } = await send('a day that many runs have used', {
      scheduleId: DAILY,
      date: daysAgo(sizes.days),
    });
    assert.ok(jobId, reason);
  },

  PauseSchedule: ({ send }) => send('an awaited schedule', { scheduleId: DAILY }),

  ResumeSchedule: ({ send }) => send('an awaited schedule', { scheduleId: DAILY }),

  async SetSchedule(context) {
    await context.send('a large workflow', { scheduleId: 'large', spec: largeSchedule(context) });
    await context.send('the time of an awaited schedule', {
      scheduleId: DAILY,
      spec: { cron: '5 1 * * *', job: handlerJob('noop', 'runs') },
    });
  },

  async DeleteSchedule(context) {
    await context.api.call('SetSchedule', { scheduleId: 'large', spec: largeSchedule(context) });
    await context.send('a large workflow', { scheduleId: 'large' });
  },

  GetWorkdays: ({ send }) => send('a full set', { name: WORKDAYS }),

  ListWorkdays: ({ send }) => send('all', {}),

  SetWorkdays: ({ send }) =>
    send('a set that half of the schedules use', {
      name: WORKDAYS,
      spec: { weekdays: WEEKDAYS, except: [daysAgo(-7)] },
    }),

  async DeleteWorkdays({ send, api }) {
    await api.call('SetWorkdays', { name: 'unused', spec: { weekdays: WEEKDAYS } });
    await send('an unused set', { name: 'unused' });
  },

  PlanDefinitions: ({ send, sizes }) =>
    send('half of the schedules', {
      definitions: listOf(Math.ceil(sizes.schedules / 2), (index) => ({
        name: scheduleIdAt(index),
        schedule: ordinarySchedule(index + 1),
        set: 'reports',
      })),
      pruneSet: 'reports',
    }),

  ApplyDefinition: (context) =>
    context.send('a large workflow', {
      definition: { name: 'applied', schedule: largeSchedule(context), set: 'large' },
      force: true,
    }),

  PruneDefinition: ({ send }) =>
    send('a large workflow', { kind: 'schedule', name: 'applied', set: 'large', force: true }),

  async CheckJobFile({ send, sizes }) {
    const jobs = listOf(Math.ceil(sizes.batchJobs / 2), (index) => `  job-${index}: { exec: ./report.sh }\n`);
    const { problems } = await send('a long file', { text: `jobs:\n${jobs.join('')}` });
    assert.deepEqual(problems.slice(0, 1), []);
  },
} satisfies Partial<Calls>;

function lastYear({ sizes }: Testbed) {
  return { from: daysAgo(sizes.days), through: daysAgo(1) };
}

function largeSchedule({ sizes }: Testbed) {
  return { ...ordinarySchedule(1), job: workflowJob(sizes.steps, { wait: { schedule: DAILY, daysBefore: 1 } }) };
}
