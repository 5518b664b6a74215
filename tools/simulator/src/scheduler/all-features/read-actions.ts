import { QUEUES, recentJob, SCHEDULES } from './scene.js';
import type { Action } from './scene.js';

/** What the console and the command line read. None of it may fail, whatever the others have done to the state. */
export const READ_ACTIONS: readonly Action[] = [
  (scene) => scene.api.call('GetJob', { jobId: recentJob(scene) }),
  (scene) => scene.api.call('ExplainJob', { jobId: recentJob(scene) }),
  (scene) => scene.api.call('ListJobs', { parent: recentJob(scene) }),
  (scene) => scene.api.attempt('GetJobTimeline', { jobId: recentJob(scene) }),
  (scene) => scene.api.attempt('GetTaskMap', { jobId: recentJob(scene) }),
  ({ api, random }) =>
    api.call('ListJobs', { queue: random.pick(QUEUES), childJobs: random.chance(0.5), pageSize: 20 }),
  ({ api, random }) => api.call('CountJobs', { filter: { queue: random.pick(QUEUES) }, groupBy: 'JOB_GROUPING_STATE' }),
  ({ api }) => api.call('ListJobs', { uniqueKey: 'customer-1', pageSize: 20 }),
  ({ api }) => api.call('ListStuckJobs', {}),
  (scene) => scene.api.attempt('GetStepNeeds', { jobId: recentJob(scene), step: 'load' }),
  ({ api, random }) => api.call('CountQueuedJobs', { queue: random.pick(QUEUES), priorities: [0, 1] }),
  ({ api, random }) => api.call('CountWaitingSteps', { queue: random.pick(QUEUES) }),
  ({ api, random }) => api.call('ListWaitingSteps', { queue: random.pick(QUEUES), pageSize: 20 }),
  ({ api }) => api.call('ListQueues', {}),
  ({ api, random }) => api.call('ExplainQueue', { queue: random.pick(QUEUES) }),
  ({ api }) => api.call('ListSchedules', {}),
  ({ api, random }) => api.call('ListScheduleRuns', { scheduleId: random.pick(SCHEDULES) }),
  ({ api }) => api.call('GetRecentRuns', { scheduleIds: [...SCHEDULES] }),
  ({ api, timeMs }) => api.call('GetCalendar', { fromMs: timeMs() - 30_000, toMs: timeMs() + 30_000 }),
  ({ api }) => api.call('ListWorkdays', {}),
  ({ api }) => api.call('ListNotifications', {}),
  ({ api }) => api.call('ListWorkers', { includeGone: true }),
  ({ api }) => api.call('ListTokens', {}),
  ({ api }) => api.call('ListAudit', { pageSize: 20 }),
];
