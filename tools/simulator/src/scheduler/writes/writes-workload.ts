import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import type { Workload, WorkloadClients } from '../workload.js';
import { MAX_DELAY_MS } from './faulty-channels.js';
import {
  BULK_ACTIONS,
  DEFINITION_ACTIONS,
  JOB_ACTIONS,
  OPERATOR_ACTIONS,
  SCHEDULE_ACTIONS,
  SUBMISSIONS,
} from './write-actions.js';
import type { Action } from './write-actions.js';
import { WriteChecker } from './write-checker.js';
import { Writer } from './writer.js';
import type { LogChecker } from '../../checkers/log-checker.js';

const USERS_PER_LIST = 3;
const MEAN_PAUSE_MS = 100;
/** Only a run with few faults gets this far, and more calls would only make it slow. */
const MAX_CALLS = 1_500;
/** How long a coordinator works on the last request that is delivered. */
const WORK_MS = 3_000;

/** Users who make every kind of write with the TypeScript library. */
export class WritesWorkload implements Workload {
  /** No worker runs the jobs, and they need not expire before the end. */
  readonly abandonedJobs = Infinity;
  readonly checkers: readonly LogChecker[];
  private readonly checker: WriteChecker;
  private readonly writers: Writer[] = [];
  private featureLevel = 0;

  constructor(
    private readonly mishapRate: number,
    event: CountEvent,
  ) {
    this.checker = new WriteChecker(event);
    this.checkers = [this.checker, { learn: ({ view }) => (this.featureLevel = view.featureLevel) }];
  }

  async run(clients: WorkloadClients): Promise<void> {
    // The rules hold only for writes that start at this level.
    while (this.featureLevel < MIN_SERVING_LEVEL) await clients.wait(MEAN_PAUSE_MS);
    const lists = [SUBMISSIONS, JOB_ACTIONS, BULK_ACTIONS, DEFINITION_ACTIONS, SCHEDULE_ACTIONS, OPERATOR_ACTIONS];
    await Promise.all(
      lists.flatMap((actions) => Array.from({ length: USERS_PER_LIST }, () => this.keepActing(actions, clients))),
    );
    await clients.wait(MAX_DELAY_MS + WORK_MS);
    this.checker.checkRepeatedAnswers();
  }

  close(): void {
    for (const { client } of this.writers) client.close();
  }

  private async keepActing(actions: readonly Action[], clients: WorkloadClients): Promise<void> {
    const { random, wait, isStopped } = clients;
    const writer = new Writer(clients, this.checker, this.mishapRate);
    this.writers.push(writer);
    for (;;) {
      for (const action of random.shuffle(actions)) {
        await wait(random.between(0, 2 * MEAN_PAUSE_MS));
        if (isStopped() || this.checker.callCount >= MAX_CALLS) return;
        await action(writer);
      }
    }
  }
}
