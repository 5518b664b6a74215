import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import type { WorkerOptions } from 'bullmq';
import { SynodWorker, type Handler } from '../../index.js';
import type { ConnectionOptions } from '../connection.js';
import { WORKER_NAME_SEPARATOR } from '../jobs/json.js';
import { keepOf } from '../jobs/spec.js';
import { handlerOf, labelOf, safeName } from '../names.js';
import { WORKER_NAME_LABEL } from '../queue-settings.js';
import type { Context } from './active-job.js';
import { limiterLabelOf } from './limiter.js';

/** Creates the native worker behind one BullMQ worker. It takes no jobs until it is given a capacity. */
export function createSession(
  { addresses, security, token, identityTokenFile, workerToken, workerIdentityTokenFile, prefetch }: ConnectionOptions,
  queue: string,
  options: WorkerOptions,
  handler: (context: Context) => Promise<unknown>,
): SynodWorker {
  const { name, limiter, maxStalledCount, maxStartedAttempts } = options;
  const own = {
    token: workerToken ?? (process.env['SYNOD_WORKER_TOKEN'] || undefined),
    identityTokenFile: workerIdentityTokenFile,
  };
  const hasOwnCredentials = (own.token ?? own.identityTokenFile) !== undefined;
  const session = new SynodWorker({
    ...(addresses && { addresses }),
    ...(security && { security }),
    ...(name && {
      workerId: `${hostname().slice(0, 40)}-${randomUUID().slice(0, 8)}${WORKER_NAME_SEPARATOR}${safeName(name)}`,
    }),
    labels: { ...limiterLabelOf(limiter), ...(name && { [WORKER_NAME_LABEL]: labelOf(name) }) },
    ...(hasOwnCredentials ? own : { token, identityTokenFile }),
    // A prefetched job may run once more than is recorded, if its worker is lost.
    prefetch: maxStalledCount === 0 || maxStartedAttempts ? false : prefetch,
    isAdapter: true,
    keep: keepOf(options),
    log: false,
    // Processors run outside the handler, where these safeguards can't attribute anything to a job.
    disableSafeguards: [
      'uncaught-errors',
      'abort-listeners',
      'working-directory',
      'extra-slots',
      'interruptions',
      'leftovers',
    ],
    handlers: { [handlerOf(queue)]: handler as unknown as Handler },
  });
  session.setCapacity(0);
  return session;
}
