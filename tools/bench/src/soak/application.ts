import { SynodClient } from '@synod/client';
import { timed } from '../report.js';
import { createWorker, runLoneJob, runMixedWork } from './mixed-work.js';
import { repeat } from './repeat.js';

const MIXED_WORK_INTERVAL_MS = 2_000;
const LONE_JOB_INTERVAL_MS = 450;
const VISIT_INTERVAL_MS = 10_000;

/** What the TypeScript processes of the soak do. Work that keeps failing ends the process, and thereby the run. */
export class Application {
  private readonly latenciesMs: number[] = [];

  constructor(private readonly addresses: readonly string[]) {}

  startWorker(): Promise<void> {
    return createWorker(this.addresses).start();
  }

  /** Starts the steady load, on a client that stays. */
  startClient(): Promise<void> {
    const client = new SynodClient({ addresses: this.addresses });
    void repeat(MIXED_WORK_INTERVAL_MS, () => runMixedWork(client));
    void repeat(LONE_JOB_INTERVAL_MS, async () => {
      const { from, to } = await timed(() => runLoneJob(client));
      this.latenciesMs.push(to - from);
    });
    return Promise.resolve();
  }

  /** Starts to open, use and close one client and one worker after another. */
  startVisitors(): Promise<void> {
    void repeat(VISIT_INTERVAL_MS, async () => {
      const client = new SynodClient({ addresses: this.addresses });
      const worker = createWorker(this.addresses);
      try {
        await worker.start();
        await runMixedWork(client);
      } finally {
        client.close();
        await worker.stop();
      }
    });
    return Promise.resolve();
  }

  /** Returns the times from submission to result of the lone jobs since the previous call. */
  takeLatenciesMs(): Promise<number[]> {
    return Promise.resolve(this.latenciesMs.splice(0));
  }
}
