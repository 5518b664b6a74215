import { until } from '../../../harness/until.js';
import { Application, storeUnfinished, sum, untilCounts, WITH_IDS } from '../../bullmq-application.js';
import type { Installation, Workload } from './workload.js';

/** BullMQ's jobs in every unfinished state, with ids and deduplication, two flows and two schedulers. */
export const bullmq: Workload<null> = {
  sinceLevel: 16,

  async store(installation) {
    await storeUnfinished(connect(installation));
    return null;
  },

  async finish(installation) {
    const application = connect(installation);
    try {
      const [jobs, flows, schedulers] = await Promise.all([
        finishJobs(application),
        finishFlows(application),
        runSchedulers(application),
      ]);
      return { jobs, flows, schedulers };
    } finally {
      await application.close();
    }
  },
};

function connect(installation: Installation): Application {
  const backend = installation.bullmq();
  backend.useSynod({ addresses: installation.cluster.addresses });
  return new Application(backend);
}

async function finishJobs(application: Application): Promise<object> {
  const queue = application.queue('jobs');
  for (const [name, options] of Object.entries(WITH_IDS)) await queue.add(name, 'duplicate', options);
  const counts = await queue.getJobCounts('waiting', 'prioritized', 'delayed');

  await queue.promoteJobs();
  const ran: string[] = [];
  application.work('jobs', async ({ name, data }) => {
    ran.push(name);
    return data as string;
  });
  await untilCounts(queue, { completed: 8, waiting: 0, prioritized: 0, delayed: 0, active: 0 });
  const completed = await queue.getCompleted();
  const retried = completed.find(({ name }) => name === 'retrying');
  return {
    counts,
    ran: ran.sort(),
    results: Object.fromEntries(completed.map(({ name, returnvalue }) => [name, returnvalue])),
    retried: { attemptsMade: retried?.attemptsMade, stacktrace: retried?.stacktrace },
    logs: await queue.getJobLogs(retried?.id ?? ''),
    stateById: await queue.getJobState('order-1'),
  };
}

async function finishFlows(application: Application): Promise<object> {
  const queue = application.queue('flows');
  const ran: string[] = [];
  application.work('flows', (job) => {
    ran.push(job.name);
    return sum(job);
  });
  await untilCounts(queue, { completed: 5, 'waiting-children': 0 });
  const roots = [await queue.getJob('half-done'), await queue.getJob('not-started')];
  return { ran: ran.sort(), sums: roots.map((root) => root?.returnvalue as unknown) };
}

async function runSchedulers(application: Application): Promise<object> {
  const queue = application.queue('schedulers');
  const ran: unknown[] = [];
  application.work('schedulers', async ({ data }) => ran.push(data));
  // Two jobs may be left from before, so only a third shows that the scheduler still fires.
  await until('three runs of the scheduler', () => ran.length >= 3 || undefined);
  const [tick, yearly] = await queue.getJobSchedulers(0, -1, true);
  await queue.removeJobScheduler('tick');
  return { ran: [...new Set(ran)], every: tick?.every, pattern: yearly?.pattern, next: yearly?.next };
}
