import { withWorker } from '../../with-worker.js';
import type { Installation, Workload } from './workload.js';

const FINISHED_JOBS = 40;

/** Finished handlers' jobs, which are in the history from version 0.2 on. One of them is retried. */
export const history: Workload<string> = {
  sinceLevel: 1,

  async store(installation) {
    const { client } = installation.cluster;
    const specs = Array.from({ length: FINISHED_JOBS }, (_, index) => ({
      queue: 'history',
      handler: { handler: 'echo', json: { index } },
    }));
    const [cancelled = '', ...others] = await client.submitMany(specs);
    await client.cancel(cancelled);
    await withEcho(installation, () => Promise.all(others.map((jobId) => client.wait(jobId))));
    return cancelled;
  },

  async finish(installation, cancelled) {
    const { client } = installation.cluster;
    await client.retry(cancelled);
    const { state, attempts } = await withEcho(installation, () => client.wait(cancelled));
    return { state, results: attempts.map(({ result }) => new TextDecoder().decode(result)) };
  },
};

function withEcho<Result>(installation: Installation, action: () => Promise<Result>): Promise<Result> {
  return withWorker(installation, { echo: ({ payload }) => Promise.resolve(payload) }, action);
}
