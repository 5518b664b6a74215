import type { JobFilter } from '../../index.js';
import type { Scope } from '../scope.js';
import { ActiveJobs } from '../worker/active-job.js';
import { findJob } from './find.js';

const childId = (index: number) => `root~child${index}-0123456789ab`;

/** A cluster with one flow. A search answers with the flow as it was when the search began. */
function clusterWithFlow() {
  const cluster = { hasFlow: true, searches: 0, onSearch: (): void => undefined };
  const client = {
    get: async (jobId: string) => ({ jobId, state: 'ready', spec: { handler: { handler: 'bullmq:mail' } } }),
    async *list({ uniqueKey }: JobFilter) {
      const { hasFlow } = cluster;
      cluster.searches += 1;
      cluster.onSearch();
      if (hasFlow && uniqueKey === 'id:root') yield { jobId: 'flow' };
    },
  };
  return { cluster, scope: { client, queue: 'mail', activeJobs: new ActiveJobs() } as unknown as Scope };
}

it('the children of a flow that are looked up together share one search', async () => {
  const { cluster, scope } = clusterWithFlow();

  const children = await Promise.all(Array.from({ length: 100 }, (_, index) => findJob(scope, childId(index))));

  expect(children[7]?.jobId).toBe('flow.child7-0123456789ab');
  expect(cluster.searches).toBe(1);
});

it('a lookup of a child never gets the answer of a search that began before it', async () => {
  const { cluster, scope } = clusterWithFlow();
  let later: Promise<unknown> | undefined;
  cluster.onSearch = () => {
    cluster.hasFlow = false;
    later ??= findJob(scope, childId(2));
  };

  expect(await findJob(scope, childId(1))).toBeDefined();
  expect(later).toBeDefined();
  expect(await later).toBeUndefined();
});
