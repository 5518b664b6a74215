import { loadClient } from '../peers/synod.js';
import { countSteps } from './durable-library.js';
import type { DurableLibrary, RunInput } from './durable-library.js';

const CAPACITY = 1_000;

export const synod: DurableLibrary = {
  async open({ addresses, packages }) {
    const { SynodClient, SynodWorker, defineHandler } = loadClient(packages);
    const count = defineHandler<RunInput, number>('count');
    const handler = count.handler(({ payload, step }) => countSteps(payload, step));
    const client = new SynodClient({ addresses });
    const worker = new SynodWorker({ addresses, capacity: CAPACITY, handlers: [handler] });
    await worker.start();
    return {
      run: (input) => client.run(count.job(input)),
      async close() {
        await worker.stop();
        client.close();
      },
    };
  },
};
