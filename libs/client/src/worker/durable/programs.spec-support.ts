import type { Job } from '../../generated/api-types.js';
import { TestClient, type TestClientOptions } from '../../testing.js';
import { defineHandler } from '../handlers/define-handler.js';

export const program = defineHandler('program');
/** A job that doubles its payload, and fails for a negative one. */
export const double = defineHandler<number, number>('double');

export type Program = Parameters<typeof program.handler>[0];

export function clientOf(run: Program, options: TestClientOptions = {}): TestClient {
  const doubling = double.handler(({ payload }) => (payload < 0 ? unavailable() : payload * 2));
  return new TestClient({ handlers: [program.handler(run), doubling], ...options });
}

export async function finish(client: TestClient, job = program.job()): Promise<Job> {
  return client.wait((await client.submit(job)).jobId);
}

export async function suspended(client: TestClient, jobId: string): Promise<void> {
  while ((await client.get(jobId)).state !== 'waiting') await new Promise(setImmediate);
}

export function untilAborted({ signal }: { readonly signal: AbortSignal }): Promise<void> {
  return new Promise((resolve) => signal.addEventListener('abort', () => resolve()));
}

export function unavailable(): never {
  throw Object.assign(new RangeError('unavailable'), { status: 503, token: 'secret' });
}
