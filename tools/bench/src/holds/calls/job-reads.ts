import { LINES_MAX, PAGE_MAX_JOBS } from '@synod/wire';
import { submit, submitMany, untilFinished } from '../large-state.js';
import { DAY_MS, daysAgo, handlerJob, HOURLY, listOf, UNSERVED, workflowJob } from '../specs.js';
import type { Calls } from './context.js';

const WORKFLOWS = ['a finished workflow', 'a running workflow'] as const;
const PARENTS = [...WORKFLOWS, 'an array'] as const;

export const JOB_READ_CALLS = {
  async GetJob({ send, largeJobs }) {
    for (const [description, jobId] of Object.entries(largeJobs)) await send(description, { jobId });
  },

  async ExplainJob({ send, api, largeJobs }) {
    for (const [description, jobId] of Object.entries(largeJobs)) await send(description, { jobId });
    await send('the last job of a backlog', { jobId: await submit(api, handlerJob(UNSERVED, 'backlog')) });
  },

  async ListJobs({ send, largeJobs }) {
    const page = { pageSize: PAGE_MAX_JOBS, view: 'JOB_VIEW_FULL' } as const;
    for (const queue of ['history', 'backlog', 'failures', 'mailboxes', 'workflows'])
      await send(`the queue ${queue}`, { ...page, queue });
    for (const parent of PARENTS) await send(`the children of ${parent}`, { ...page, parent: largeJobs[parent] });
    await send('a text that no job has', { ...page, text: 'nowhere', childJobs: true });
    for (const sort of ['JOB_SORT_DUE', 'JOB_SORT_PRIORITY'] as const)
      await send(`the end of a backlog by ${sort}`, { ...page, queue: 'backlog', sort, reverse: true, offset: 1_000 });
    await send('failures by their end', { ...page, queue: 'failures', sort: 'JOB_SORT_FINISHED' });
    await send('a rare label', { ...page, labels: { customer: 'customer-7' } });
    await send('jobs that await a signal', { ...page, awaitingSignal: true });
    await send('the runs of a day', { ...page, date: daysAgo(2) });
    await send('hourly runs', { ...page, schedule: HOURLY });
    await send('outdated runs', { ...page, outdated: true });
  },

  async CountJobs({ send }) {
    await send('by state', { groupBy: 'JOB_GROUPING_STATE' });
    await send('by queue', { groupBy: 'JOB_GROUPING_QUEUE' });
    await send('by schedule', { groupBy: 'JOB_GROUPING_SCHEDULE' });
    await send('by worker', { groupBy: 'JOB_GROUPING_WORKER' });
    await send('a text that no job has', { filter: { text: 'nowhere', childJobs: true } });
  },

  GetStats: ({ send }) => send('a day by minutes', { sinceMs: Date.now() - DAY_MS + 120_000, childJobs: true }),

  async GetJobTimeline({ send, largeJobs }) {
    for (const workflow of WORKFLOWS) await send(workflow, { jobId: largeJobs[workflow] });
  },

  GetTaskMap: ({ send, largeJobs }) => send('an array', { jobId: largeJobs['an array'] }),

  GetStepNeeds: ({ send, largeJobs }) =>
    send('a running workflow', { jobId: largeJobs['a running workflow'], step: 'step-0' }),

  CountQueuedJobs: ({ send }) =>
    send('the most priorities', { queue: 'default', priorities: Array.from({ length: 1_000 }, (_, index) => index) }),

  CountWaitingSteps: ({ send }) => send('a queue', { queue: 'default' }),

  ListWaitingSteps: ({ send }) => send('a full page', { queue: 'default', pageSize: PAGE_MAX_JOBS }),

  ListStuckJobs: ({ send }) => send('all', {}),

  async PlanJobs({ send, sizes }) {
    await send('a full submission', {
      specs: listOf(sizes.batchJobs, (index) => handlerJob('noop', 'backlog', index)),
    });
    await send('a workflow', { specs: [workflowJob(sizes.steps, { handler: { handler: 'noop' } })] });
  },

  async WatchEvents({ api, meter, sizes }) {
    const { cursor } = await api.watch('WatchEvents', {});
    await submitMany(api, sizes.batchJobs, 'noop', 'history');
    await untilFinished(api, { queue: 'history' });
    const lastJobId = await submit(api, handlerJob('noop', 'history'));
    await meter.measure('catching up with many jobs', () =>
      api.watch('WatchEvents', { cursor }, ({ events }) => events.some(({ jobId }) => jobId === lastJobId)),
    );
  },

  async GetJobLogs({ send, api, meter, largeJobs }) {
    await send('a job with output', { jobId: largeJobs['a job with output'], whole: true });
    await meter.measure('the silent steps of a workflow', () =>
      api.start('GetJobLogs', { jobId: largeJobs['a finished workflow'], children: true }).readAll(),
    );
  },

  async GetJobLines({ send, largeJobs }) {
    const jobId = largeJobs['a job with output'];
    await send('a full page', { jobId, tail: LINES_MAX });
    await send('a search', { jobId, search: 'nowhere' });
  },
} satisfies Partial<Calls>;
