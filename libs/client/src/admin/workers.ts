import { callUnary } from '@synod/rpc';
import { readWorker, writeSetWorkerSchedulingRequest } from '@synod/wire';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked, fieldsOf } from '../convert/checks.js';
import { clientError } from '../errors.js';
import type { Worker } from '../generated/api-types.js';
import { wholeList } from '../connection/whole-list.js';

/** Sets whether a worker may receive new attempts. The setting lasts until it is changed, even across restarts. */
export type WorkerSchedulingChange =
  | { readonly scheduling: 'active' }
  | { readonly scheduling: 'cordoned'; readonly reason?: string }
  | {
      readonly scheduling: 'draining';
      /**
       * How long the worker's running attempts may continue before they are stopped (evicted). An evicted attempt runs
       * again elsewhere, and doesn't count towards the job's `maxLostAttempts`. At-most-once attempts are never
       * evicted. By default, there is no time limit.
       */
      readonly evictAfterMs?: number;
      readonly reason?: string;
    };

export async function listWorkers(
  calls: Calls,
  { includeGone = false, ...options }: CallOptions & { readonly includeGone?: boolean },
): Promise<readonly Worker[]> {
  const pages = await wholeList((page) =>
    calls.withFailover(
      ({ workers }, once) => callUnary(workers, 'listWorkers', { includeGone, ...page }, once),
      options,
    ),
  );
  return pages.flatMap(({ workers }) => workers.map(readWorker));
}

export async function getWorker(calls: Calls, workerId: string, options: CallOptions): Promise<Worker> {
  const { worker } = await calls.withFailover(
    ({ workers }, once) => callUnary(workers, 'getWorker', { workerId }, once),
    options,
  );
  if (worker === null)
    throw clientError('internal', 'the coordinator answered without a worker: is it of a newer version?');
  return readWorker(worker);
}

/**
 * Sets whether a worker may receive new attempts. Calling it again restarts the `evictAfterMs` deadline of a drain.
 */
export async function setWorkerScheduling(
  calls: Calls,
  workerId: string,
  change: WorkerSchedulingChange,
  options: CallOptions,
): Promise<void> {
  const fields = fieldsOf('SetWorkerSchedulingRequest', change, 'change');
  const request = writeSetWorkerSchedulingRequest(checked('SetWorkerSchedulingRequest', { ...fields, workerId }));
  await calls.write(({ workers }, once) => callUnary(workers, 'setWorkerScheduling', request, once), options);
}
