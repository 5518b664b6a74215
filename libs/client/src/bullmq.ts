// The package builds this entry point apart from the rest, because only it needs `bullmq`. So this file and the folder
// `bullmq` may import the client only through `index.js`.
import * as installedBullmq from 'bullmq';
import { createBackend } from './bullmq/backend.js';
import { Connection } from './bullmq/connection.js';
import { withEnvironment } from './bullmq/environment.js';
import { warn } from './bullmq/errors.js';
import { checkOptions } from './bullmq/options.js';
import { processState } from './bullmq/process-state.js';
import { redirect } from './bullmq/redirect.js';
import type { LimitKeyFunction, SynodClientOptions } from './index.js';

export { withLimitKey } from './index.js';
export type { LimitKeyFunction, LimitKeyJob } from './index.js';

/** How a BullMQ program reaches the cluster. `token` needs the role `submitter`, or `operator` to configure queues. */
export interface UseSynodOptions extends SynodClientOptions {
  /** A token with the role `worker`, for each `Worker`. Defaults to `SYNOD_WORKER_TOKEN`, or else to `token`. */
  readonly workerToken?: string | undefined;
  /** A file with an OpenID Connect token whose rule gives the role `worker`, in place of `workerToken`. */
  readonly workerIdentityTokenFile?: string | undefined;
  /**
   * By default, the cluster assigns short jobs in advance, as for a `SynodWorker`. A job may then start before the
   * previous job's `completed` event. `false` turns this off, and `true` allows 64 such jobs whatever the concurrency.
   */
  readonly prefetch?: boolean | undefined;
  /**
   * Returns the limit key, such as a customer's id, of each job and scheduler that this process adds. A queue's settings
   * `fair`, `maxRunningPerKey` and `ratePerKey` apply to these keys. If the function throws or returns no valid key, the
   * call that adds the job rejects with the code `SYNOD_LIMIT_KEY`.
   */
  readonly limitKey?: LimitKeyFunction | undefined;
  /**
   * If true, a job that a processor adds gets the running job's limit key, unless something gives another. A processor
   * that waits for such a job must add it inside `withLimitKey(null, …)`, or it may wait for ever. Defaults to false.
   */
  readonly inheritLimitKey?: boolean | undefined;
  /**
   * Keeps this application or stage apart from others in the cluster: the queue `mail` becomes `PREFIX.mail`. It applies
   * on top of a queue's own `prefix`. A new prefix strands the jobs that wait under the old one.
   */
  readonly prefix?: string | undefined;
  /**
   * States that queues with the same name and `prefix` are meant to be one queue, whatever their `connection` says.
   * Without it, a queue that only a Redis database, server or `keyPrefix` would keep apart from another one is refused.
   */
  readonly sharedQueues?: boolean | undefined;
  /** The copy of the module `bullmq` to redirect, if the program has several. Defaults to the one that this package finds. */
  readonly bullmq?: object | undefined;
}

/**
 * Makes every `Queue`, `Worker`, `QueueEvents` and `FlowProducer` that this process creates from now on use Synod instead
 * of Redis. Nothing connects to their `connection`. Needs BullMQ 6. The variables `SYNOD_BULLMQ_…` give the options
 * that are left out.
 */
export function useSynod(given: UseSynodOptions = {}): void {
  const { library, options } = checkOptions(given, installedBullmq);
  const connection = new Connection(withEnvironment(options));
  redirect(library, (name, settings, role) => createBackend(connection, name, settings, role));
  const state = processState();
  if (library === installedBullmq) state.options = connection.options;
  if (state.hasUsedVariables && Object.keys(options).length > 0) {
    warn(
      'A Queue, Worker, QueueEvents or FlowProducer that was created before useSynod() has only the settings of the ' +
        'variables. Call useSynod() in a module that you import first.',
    );
  }
}
