import { createHash } from 'node:crypto';
import { until } from '../../../harness/until.js';
import { withWorker } from '../../with-worker.js';
import { DAY_MS, type Installation, type Workload } from './workload.js';

/** More than a payload or a result may have without a value store. */
const TEXT_LENGTH = 300_000;

/** A finished job whose result is in the value store, and a delayed job whose payload is. */
export const largeValues: Workload<{ finished: string; delayed: string }> = {
  sinceLevel: 14,

  async store(installation) {
    const { cluster, library } = installation;
    await until('the value store', async () => (await cluster.status()).valueStore?.available || undefined);
    const shout = library.defineHandler<string>('shout');
    const { jobId: finished } = await cluster.client.submit(shout.job('a'.repeat(TEXT_LENGTH)));
    const { jobId: delayed } = await cluster.client.submit(shout.job('b'.repeat(TEXT_LENGTH), { delayMs: DAY_MS }));
    await resultDigest(installation, finished);
    return { finished, delayed };
  },

  async finish(installation, { finished, delayed }) {
    await installation.cluster.client.retry(delayed);
    return [await resultDigest(installation, finished), await resultDigest(installation, delayed)];
  },
};

/** Runs a worker until the job has finished, and returns the SHA-256 of its result. */
async function resultDigest(installation: Installation, jobId: string): Promise<string> {
  const { cluster, library } = installation;
  const shout = library.defineHandler<string>('shout').handler(({ payload }) => payload.toUpperCase());
  const job = await withWorker(installation, [shout], () => cluster.client.wait(jobId));
  return createHash('sha256').update(library.resultOf<string>(job)).digest('hex');
}
