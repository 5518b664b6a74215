import { useSynod } from '@synod/client/bullmq';
import * as currentBullmq from 'bullmq';
import { earlierBullmq } from '../harness/earlier.js';
import { untilPasses, type LocalCluster } from '../index.js';
import {
  Application,
  EACH_SECOND,
  flowOf,
  storeUnfinished,
  sum,
  untilCounts,
  WITH_IDS,
  YEARLY,
} from './bullmq-application.js';

/**
 * Points the released and the current backend at the cluster, and lets the released one store unfinished jobs, flows and
 * schedulers. `apps` is the folder that `earlierApps` has returned.
 */
export async function storeBullmqJobs({ addresses }: LocalCluster, apps: string): Promise<void> {
  useSynod({ addresses });
  earlierBullmq(apps).useSynod({ addresses });
  await storeUnfinished(new Application(earlierBullmq(apps)));
}

/** Declares the tests for a cluster that was upgraded after `storeBullmqJobs`. */
export function testBullmqAfterUpgrade(apps: string): void {
  describe("with the release's BullMQ backend", () => {
    const current = new Application(currentBullmq);
    let released: Application;

    beforeAll(() => {
      released = new Application(earlierBullmq(apps));
    });
    afterEach(() => Promise.all([released.close(), current.close()]));

    it('stored jobs keep their ids, and finish on the current backend', async () => {
      const queue = current.queue('jobs');
      for (const [name, options] of Object.entries(WITH_IDS)) await queue.add(name, 'duplicate', options);
      expect(await queue.getJobCounts()).toMatchObject({ waiting: 4, prioritized: 1, delayed: 3 });

      await queue.promoteJobs();
      current.work('jobs', async ({ data }) => data as string);
      await untilCounts(queue, { completed: 8, waiting: 0, prioritized: 0, delayed: 0, active: 0 });
      const completed = await queue.getCompleted();
      expect(Object.fromEntries(completed.map(({ name, returnvalue }) => [name, returnvalue]))).toEqual({
        retrying: 'stored',
        waiting: 'stored',
        prioritized: 'stored',
        delayed: 'stored',
        'job id': 'stored',
        deduplicated: 'stored',
        throttled: 'stored',
        debounced: 'duplicate',
      });
      const retried = completed.find(({ name }) => name === 'retrying');
      expect(retried).toMatchObject({ attemptsMade: 2, stacktrace: [expect.stringContaining('not yet')] });
      expect(await queue.getJobLogs(retried?.id ?? '')).toEqual({ logs: ['first attempt'], count: 1 });
      expect(await queue.getJobState('order-1')).toBe('completed');
    });

    it("stored flows finish on the current backend, with all their children's values", async () => {
      const queue = current.queue('flows');
      current.work('flows', sum);
      await untilCounts(queue, { completed: 5, 'waiting-children': 0 });
      for (const id of ['half-done', 'not-started']) expect(await queue.getJob(id)).toMatchObject({ returnvalue: 3 });
    });

    it('a stored scheduler goes on, and either backend can upsert what the other has written', async () => {
      const queue = current.queue('schedulers');
      const ran: unknown[] = [];
      // Two jobs may be left from before, so only a third shows that the scheduler still fires.
      const untilFiring = (data: string) =>
        untilPasses(`runs with the data ${data}`, async () => expect(ran.slice(-3)).toEqual([data, data, data]));
      current.work('schedulers', async ({ data }) => ran.push(data));
      await untilFiring('stored');

      for (const [data, application] of Object.entries({ current, released })) {
        const writer = application.queue('schedulers');
        await writer.upsertJobScheduler('tick', EACH_SECOND, { data });
        await writer.upsertJobScheduler('yearly', YEARLY, { data: 'yearly' });
        await untilFiring(data);
        expect(await queue.getJobSchedulers(0, -1, true)).toMatchObject([
          { key: 'tick', ...EACH_SECOND, template: { data } },
          { key: 'yearly', next: Date.UTC(2091, 0) },
        ]);
      }
      expect(ran).not.toContain('yearly');
      expect(await queue.removeJobScheduler('tick')).toBe(true);
    });

    it('released and current workers share a queue, and run each new job once', async () => {
      const queue = current.queue('shared');
      const ids = Array.from({ length: 10 }, (_, index) => `job-${index}`);
      await queue.addBulk(
        ids.map((jobId) => ({ name: 'job', data: 1, opts: { jobId, deduplication: { id: jobId } } })),
      );
      await current.addFlow(flowOf('root', 'shared', ['shared', 'shared']));

      const ran: unknown[] = [];
      const busy = new Set<Application>();
      for (const application of [released, current]) {
        application.work('shared', async (job) => {
          ran.push(job.id);
          busy.add(application);
          await untilPasses('both workers to have a job', async () => expect(busy.size).toBe(2));
          return sum(job);
        });
      }
      await untilCounts(queue, { completed: 13 });
      expect(ran).toHaveLength(13);
      expect(ran).toEqual(expect.arrayContaining([...ids, 'root']));
      expect(await queue.getJob('root')).toMatchObject({ returnvalue: 3 });
    });

    it.each(['released', 'current'])(
      "a new flow's root on a %s worker gets the values of children that ran on the other version",
      async (version) => {
        const roots = `${version}-roots`;
        const children = `${version}-children`;
        await current.addFlow(flowOf('root', roots, [children, children], ['first-child']));
        (version === 'released' ? released : current).work(roots, sum);
        (version === 'released' ? current : released).work(children, sum);
        const queue = current.queue(roots);
        await untilCounts(queue, { completed: 1 });
        expect(await queue.getJob('root')).toMatchObject({ returnvalue: 3 });
      },
    );
  });
}
