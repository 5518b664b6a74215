import { SynodClient, SynodWorker } from '@synod/client';

const CLIENTS = 4;
const UNDER_WAY = 200;
const WARM_UP_MS = 3_000;
const MEASURED_MS = 5_000;
const JOB = { handler: { handler: 'most-jobs' } } as const;

/**
 * Measures the cluster's peak throughput in jobs per second, with single submissions and `UNDER_WAY` jobs always in
 * flight.
 */
export async function mostJobsPerS(addresses: readonly string[]): Promise<number> {
  const clients = Array.from({ length: CLIENTS }, () => new SynodClient({ addresses }));
  const handlers = { [JOB.handler.handler]: () => Promise.resolve(undefined) };
  const worker = new SynodWorker({ addresses, capacity: UNDER_WAY, handlers });
  await worker.start();
  const measuredFromMs = performance.now() + WARM_UP_MS;
  const endsAtMs = measuredFromMs + MEASURED_MS;
  let finished = 0;
  const lane = async (client: SynodClient): Promise<void> => {
    while (performance.now() < endsAtMs) {
      const { jobId } = await client.submit(JOB);
      await client.wait(jobId);
      if (performance.now() >= measuredFromMs && performance.now() < endsAtMs) finished += 1;
    }
  };
  await Promise.all(clients.flatMap((client) => Array.from({ length: UNDER_WAY / CLIENTS }, () => lane(client))));
  await worker.stop();
  for (const client of clients) client.close();
  return (finished / MEASURED_MS) * 1_000;
}
