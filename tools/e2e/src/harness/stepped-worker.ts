import { EventEmitter, once } from 'node:events';
import { SynodWorker } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';

/** A handler worker whose jobs run until the test ends them, so that the test frees one slot at a time. */
export class SteppedWorker {
  /** The ids of the jobs that have started, in order. */
  private readonly started: string[] = [];
  private readonly finishers: (() => void)[] = [];
  private readonly changes = new EventEmitter();
  private readonly worker: SynodWorker;

  constructor(
    addresses: readonly string[],
    handler: string,
    private readonly capacity: number,
  ) {
    this.worker = new SynodWorker({
      addresses,
      capacity,
      handlers: { [handler]: ({ jobId }) => this.run(jobId) },
    });
  }

  /** Starts the worker, and waits until all of its slots are taken. */
  async start(): Promise<void> {
    await this.worker.start();
    await this.untilFull();
  }

  /** Frees `count` slots, oldest job first, each after the previous one was taken. Returns the jobs that took them. */
  async freeSlots(count: number): Promise<string[]> {
    const before = this.started.length;
    for (let freed = 0; freed < count; freed += 1) {
      this.finishers.shift()?.();
      await this.untilFull();
    }
    return this.started.slice(before);
  }

  async stop(): Promise<void> {
    const stopped = this.worker.stop({ graceMs: 0 });
    for (const finish of this.finishers.splice(0)) finish();
    await stopped;
  }

  private run(jobId: string): Promise<void> {
    return new Promise((resolve) => {
      this.started.push(jobId);
      this.finishers.push(resolve);
      this.changes.emit('started');
    });
  }

  private async untilFull(): Promise<void> {
    while (this.finishers.length < this.capacity) {
      await once(this.changes, 'started', { signal: AbortSignal.timeout(HANG_LIMIT_MS) });
    }
  }
}
