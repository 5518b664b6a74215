import { MAILBOX_MAX_MESSAGES, STEPS_MAX, SUBMIT_MAX_JOBS, ARRAY_MAX_SIZE } from '@synod/wire';
import type { WireJobFilterInput, WireJobSpecInput } from '@synod/wire';
import { inChunks } from '../in-chunks.js';
import { untilTrue } from '../stalls/waiting.js';
import type { Api } from './api.js';
import { BareWorker } from './bare-worker.js';
import {
  DAILY,
  daysAgo,
  handlerJob,
  HOURLY,
  listOf,
  ordinarySchedule,
  scheduleIdAt,
  SECRET,
  UNSERVED,
  WEEKDAYS,
  WORKDAYS,
  workflowJob,
} from './specs.js';

/** Where the cluster has a limit, the size leaves room for the few things that the calls add. */
const FULL_SIZES = {
  sessions: 19_000,
  schedules: 19_990,
  days: 365,
  finishedJobs: 100_000,
  readyJobs: 50_000,
  failedJobs: 20_000,
  mailboxes: 5,
  queues: 5_000,
  tokens: 2_000,
  nodes: 1_000,
  secrets: 990,
  notifications: 190,
  workdaySets: 90,
  offlineWorkers: 200,
  onlineWorkers: 200,
  steps: STEPS_MAX,
  arrayTasks: ARRAY_MAX_SIZE,
  /** The jobs of one submission or bulk action. */
  batchJobs: SUBMIT_MAX_JOBS,
};

export type Sizes = typeof FULL_SIZES;

export function sizesAt(percent: number): Sizes {
  const sizes = Object.entries(FULL_SIZES).map(([name, size]) => [name, Math.ceil((size * percent) / 100)]);
  return Object.fromEntries(sizes) as Sizes;
}

/** The ids of the jobs that are costly to read, by their descriptions. No call changes these jobs. */
export type LargeJobs = Awaited<ReturnType<typeof addLargeJobs>>;

const CALLS_AT_ONCE = 64;
const DAYS_PER_BACKFILL = 20;

/** Fills a new cluster. The worker of `startWorker` must be connected. */
export async function buildLargeState(api: Api, sizes: Sizes, receiverUrl: string): Promise<LargeJobs> {
  const stages = {
    'finished and ready jobs': () => addJobs(api, sizes),
    'hourly runs': () => addHourlyRuns(api, sizes),
    'workers and settings': () => addSettings(api, sizes, receiverUrl),
    schedules: () =>
      forEachIndex(sizes.schedules, (index) =>
        api.call('SetSchedule', { scheduleId: scheduleIdAt(index), spec: ordinarySchedule(index) }),
      ),
    mailboxes: async () => {
      for (let count = 1; count < sizes.mailboxes; count += 1) await addMailbox(api);
    },
  };
  for (const [name, add] of Object.entries(stages)) {
    process.stderr.write(`holds: adding ${name}\n`);
    await add();
  }
  return addLargeJobs(api, sizes);
}

export function forEachIndex(count: number, work: (index: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  return inChunks(count, { size: 1, atOnce: CALLS_AT_ONCE }, () => work(next++));
}

export async function submit(api: Api, spec: WireJobSpecInput): Promise<string> {
  return (await api.call('SubmitJob', { spec })).jobId;
}

export async function runToEnd(api: Api, spec: WireJobSpecInput): Promise<string> {
  const jobId = await submit(api, spec);
  await untilTrue(`${jobId} to finish`, async () => {
    const { job } = await api.call('GetJob', { jobId, waitMs: 30_000 });
    return Number(job?.finishedAtMs) > 0;
  });
  return jobId;
}

export function submitMany(api: Api, count: number, handler: string, queue: string): Promise<void> {
  let next = 0;
  return inChunks(count, { size: 1_000, atOnce: 2 }, (size) =>
    api.call('SubmitJobs', { specs: listOf(size, () => handlerJob(handler, queue, next++)) }),
  );
}

export function untilFinished(api: Api, { queue, schedule }: WireJobFilterInput): Promise<void> {
  return untilTrue(`the jobs of ${queue ?? schedule} to finish`, async () => {
    const { jobs, nextPageToken } = await api.call('ListJobs', {
      queue,
      schedule,
      states: ['JOB_STATE_WAITING', 'JOB_STATE_READY', 'JOB_STATE_ASSIGNED', 'JOB_STATE_RUNNING'],
      pageSize: 1,
    });
    return jobs.length === 0 && nextPageToken === '';
  });
}

/** Adds a job with a full mailbox, and returns its id. */
export async function addMailbox(api: Api): Promise<string> {
  const jobId = await submit(api, handlerJob(UNSERVED, 'mailboxes'));
  const data = JSON.stringify('x'.repeat(200));
  await forEachIndex(MAILBOX_MAX_MESSAGES, () => api.call('SendMessage', { jobId, topic: 'orders', data }));
  return jobId;
}

async function addJobs(api: Api, sizes: Sizes): Promise<void> {
  await submitMany(api, sizes.finishedJobs, 'noop', 'history');
  await submitMany(api, sizes.failedJobs, 'fail', 'failures');
  await untilFinished(api, { queue: 'history' });
  await untilFinished(api, { queue: 'failures' });
  await submitMany(api, sizes.readyJobs, UNSERVED, 'backlog');
}

async function addHourlyRuns(api: Api, { days }: Sizes): Promise<void> {
  const backfill = async (scheduleId: string, firstDay: number, lastDay: number) => {
    await api.call('BackfillSchedule', {
      scheduleId,
      from: daysAgo(firstDay),
      through: daysAgo(lastDay),
      overlap: 'OVERLAP_POLICY_ALLOW_ALL',
    });
    await untilFinished(api, { schedule: scheduleId });
  };
  await api.call('SetSchedule', { scheduleId: DAILY, spec: { cron: '0 1 * * *', job: handlerJob('noop', 'runs') } });
  await backfill(DAILY, 2 * days, 1);
  const steps = [{ name: 'year', job: { wait: { schedule: DAILY, daysBefore: 1, throughDaysBefore: days } } }];
  await api.call('SetSchedule', { scheduleId: HOURLY, spec: { cron: '0 * * * *', job: { workflow: { steps } } } });
  for (let day = days; day > 0; day -= DAYS_PER_BACKFILL) {
    await backfill(HOURLY, day, Math.max(1, day - DAYS_PER_BACKFILL + 1));
  }
  // Running this day again makes half of the hourly runs outdated.
  const middleDay = Math.ceil(days / 2);
  await backfill(DAILY, middleDay, middleDay);
}

async function addSettings(api: Api, sizes: Sizes, receiverUrl: string): Promise<void> {
  await forEachIndex(sizes.offlineWorkers, async (index) => (await BareWorker.connect(api, `offline-${index}`)).stop());
  await forEachIndex(sizes.queues, (index) =>
    api.call('SetQueue', { queue: `queue-${index}`, settings: { maxRunning: 10 } }),
  );
  await forEachIndex(sizes.tokens, (index) =>
    api.call('CreateToken', { name: `token-${index}`, role: 'TOKEN_ROLE_READER' }),
  );
  await forEachIndex(sizes.nodes, (index) =>
    api.call('RegisterNode', {
      node: { nodeId: `node-${index}`, kind: 'NODE_KIND_WORKER', incarnation: 1 },
      ttlMs: 3_600_000,
    }),
  );
  await forEachIndex(sizes.secrets, (index) =>
    api.call('SetSecret', {
      name: index === 0 ? SECRET : `secret-${index}`,
      value: 'x'.repeat(2_000),
      queues: ['reports'],
    }),
  );
  await forEachIndex(sizes.notifications, (index) =>
    api.call('SetNotification', {
      name: `notification-${index}`,
      spec: { to: [receiverUrl], queue: `queue-${index}` },
    }),
  );
  const spec = { weekdays: WEEKDAYS, except: listOf(1_000, (index) => daysAgo(10 * (index + 1))) };
  await forEachIndex(sizes.workdaySets, (index) =>
    api.call('SetWorkdays', { name: index === 0 ? WORKDAYS : `workdays-${index}`, spec }),
  );
}

async function addLargeJobs(api: Api, { steps, arrayTasks }: Sizes) {
  const first = { handler: { handler: 'noop' } };
  return {
    'a finished workflow': await runToEnd(api, workflowJob(steps, first, 'noop')),
    'a running workflow': await submit(api, workflowJob(steps, first)),
    'an array': await submit(api, { ...handlerJob(UNSERVED, 'arrays'), array: { size: arrayTasks } }),
    'a full mailbox': await addMailbox(api),
    'a job with output': await runToEnd(api, handlerJob('print', 'output')),
  };
}
