import type { JobSpec } from '@synod/jobs';
import type { GuardModules } from '@synod/worker-agent';
import type { SimulatedProcess } from '../cluster/process.js';

/** The `Retry-After` of the simulated web server. */
export const RETRY_AFTER_MS = 1_000;
const RESPONSE_MS = 100;

/** Creates an `http` task whose first `refusals` attempts get the status 429, and which may snooze that often. */
export function throttledRequest(refusals: number): JobSpec['task'] {
  return {
    kind: 'http',
    method: 'POST',
    url: `http://simulated.invalid/?refusals=${refusals}`,
    headers: {},
    body: '',
    expectedStatuses: [{ from: 200, to: 299 }],
    requestTimeoutMs: 10_000,
    maxRedirects: 0,
    maxSnoozes: refusals,
  };
}

/** Answers the tasks of {@link throttledRequest} in a guard's process, without a network. */
export function simulatedRequester(process: SimulatedProcess): NonNullable<GuardModules['requests']> {
  return {
    prepare: () => undefined,
    send: async ({ attempt, request }, signal) => {
      await new Promise<void>((resolve) => {
        process.after(RESPONSE_MS, resolve);
        signal.addEventListener('abort', () => resolve());
      });
      const refusals = Number(new URL(request.url).searchParams.get('refusals'));
      if (attempt > refusals) return { outcome: 'succeeded', message: '', result: '' };
      const refused = { outcome: 'failed', message: 'HTTP status 429', result: '' } as const;
      return request.maySnooze ? { snoozeMs: RETRY_AFTER_MS, ...refused } : refused;
    },
  };
}
