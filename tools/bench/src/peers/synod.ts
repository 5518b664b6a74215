import type * as Client from '@synod/client';
import type { JobLibrary } from './job-library.js';
import { loadPackage } from './load-package.js';
import { pollUntil } from './poll.js';
import { BATCH_JOBS, CALLERS } from './workloads.js';

const CAPACITY = 1_000;

/** Loads the client library that `bundleClient` wrote to the folder `packages`. */
export function loadClient(packages: string): typeof Client {
  return loadPackage<typeof Client>('@synod/client', packages);
}

export const synod: JobLibrary = {
  async open({ addresses, packages }, handler) {
    const { SynodClient, SynodWorker, defineHandler } = loadClient(packages);
    const noop = defineHandler<object, void>('noop');
    const client = new SynodClient({ addresses });
    const submitter = client.submitter({ maxBatchJobs: BATCH_JOBS, maxInFlightBatches: CALLERS });
    const worker = new SynodWorker({ addresses, capacity: CAPACITY, handlers: [noop.handler(handler)] });
    await worker.start();
    return {
      add: (payload) => client.submit(noop.job(payload)),
      addBatch: (payloads) => submitter.submitMany(payloads.map((payload) => noop.job(payload))),
      settled: () =>
        pollUntil(async () => {
          const queues = await client.queues.list();
          return queues.every(({ waiting, ready, running }) => waiting + ready + running === 0);
        }),
      async close() {
        await worker.stop();
        await submitter.close();
        client.close();
      },
    };
  },
};
