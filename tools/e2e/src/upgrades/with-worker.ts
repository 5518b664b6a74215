import type * as Client from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { LocalCluster } from '../harness/cluster.js';
import { until } from '../harness/until.js';

export type Handler = Parameters<Client.HandlerDefinition<unknown, unknown>['handler']>[0];

/** Runs `action` while a worker of this library serves the handlers. */
export async function withWorker<Result>(
  { cluster, library }: { readonly cluster: LocalCluster; readonly library: typeof Client },
  handlers: ConstructorParameters<typeof Client.SynodWorker>[0]['handlers'],
  action: () => Promise<Result>,
): Promise<Result> {
  const worker = new library.SynodWorker({ addresses: cluster.addresses, handlers });
  await worker.start();
  try {
    return await action();
  } finally {
    await worker.stop();
    // Only one copy of the library in a process can make `instanceof` work for replayed errors.
    Reflect.deleteProperty(Error, Symbol.hasInstance);
  }
}

/** Submits a job, and returns its id once it waits for this reason. */
export async function submitUntilWaiting(
  { client }: LocalCluster,
  handler: string,
  reason: string,
  options: Pick<Client.JobSpec, 'cleanUpTimeoutMs'> = {},
): Promise<string> {
  const { jobId } = await client.submit({ handler: { handler }, lostAfterMs: HANG_LIMIT_MS, ...options });
  await until(`${handler} to wait`, async () => (await client.get(jobId)).waitReason === reason || undefined);
  return jobId;
}
