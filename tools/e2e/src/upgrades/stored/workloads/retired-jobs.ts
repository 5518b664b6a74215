import type { JobSpec } from '@synod/client';
import { withWorker } from '../../with-worker.js';
import type { Workload } from './workload.js';

const RETIRED_JOBS = 20;
/** Together, these payloads are above the 16 MiB of dead letters that version 0.1 keeps in its state. */
const FILLERS = 68;
const FILLER_LENGTH = 250_000;

/** Dead letters in the history of version 0.1, which moves a job there only when its state is full. */
export const retiredJobs: Workload<readonly string[]> = {
  sinceLevel: 3,
  throughLevel: 3,

  store(installation) {
    const { client } = installation.cluster;
    const fail = async (spec: JobSpec) => (await client.wait((await client.submit(spec)).jobId)).jobId;
    return withWorker(installation, { refuse: () => Promise.reject(new Error('refused')) }, async () => {
      const jobIds: string[] = [];
      for (let index = 0; index < RETIRED_JOBS; index++) {
        jobIds.push(await fail({ queue: 'retired', handler: { handler: 'refuse', json: { index } } }));
      }
      for (let index = 0; index < FILLERS; index++) {
        await fail({ queue: 'load', handler: { handler: 'refuse', json: 'a'.repeat(FILLER_LENGTH) } });
      }
      const queues = await client.queues.list();
      if (queues.some(({ queue }) => queue === 'retired')) throw new Error('the first jobs are still in the state');
      return jobIds;
    });
  },

  finish({ cluster: { client } }, jobIds) {
    return Promise.all(jobIds.map(async (jobId) => (await client.get(jobId)).state));
  },
};
