import { setTimeout as pause } from 'node:timers/promises';
import type { HandlerJob, SynodClient } from '@synod/client';
import type { Place } from '../peers/job-library.js';
import { loadClient } from '../peers/synod.js';

const HANDLER = 'noop';
const BATCH_JOBS = 100;
const PAYLOAD_TEXT_LENGTH = 190;
/**
 * The pause after a lone job. It outlasts every wait in which a coordinator gathers reports or acknowledgements, so
 * that a fast machine shares no more work between jobs than a slow one.
 */
const LONE_PAUSE_MS = 30;

/** Submits jobs. A job or batch has finished before the next is submitted, so no log entry is shared by chance. */
export class CountedClient {
  private readonly client: SynodClient;
  private readonly nextJob: () => HandlerJob<number>;

  constructor({ addresses, packages }: Place) {
    const { SynodClient, defineHandler } = loadClient(packages);
    const noop = defineHandler<object, number>(HANDLER);
    let submitted = 0;
    this.client = new SynodClient({ addresses });
    this.nextJob = () => noop.job({ text: String(submitted++).padEnd(PAYLOAD_TEXT_LENGTH, 'x') });
  }

  async runAlone(jobs: number): Promise<void> {
    for (let job = 0; job < jobs; job++) {
      await this.client.run(this.nextJob());
      await pause(LONE_PAUSE_MS);
    }
  }

  async runInBatches(jobs: number): Promise<void> {
    for (let first = 0; first < jobs; first += BATCH_JOBS) {
      const jobIds = await this.client.submitMany(Array.from({ length: BATCH_JOBS }, this.nextJob));
      await this.client.wait(jobIds.at(-1) ?? '');
    }
  }
}

/** A worker that has room for a whole batch, and whose handler does nothing. */
export class CountedWorker {
  constructor(private readonly place: Place) {}

  async start(): Promise<void> {
    const { addresses, packages } = this.place;
    const { SynodWorker, defineHandler } = loadClient(packages);
    const handler = defineHandler<object, number>(HANDLER).handler(() => Promise.resolve(1));
    await new SynodWorker({ addresses, capacity: 2 * BATCH_JOBS, handlers: [handler] }).start();
  }
}
