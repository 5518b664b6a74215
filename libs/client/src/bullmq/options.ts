import type * as Bullmq from 'bullmq';
import { CLIENT_OPTION_NAMES } from '../arguments/client-rules.js';
import { settingsOf } from '../arguments/settings.js';
import type { ConnectionOptions } from './connection.js';
import { checkNamespace } from './names.js';

const OPTION_NAMES = [
  ...CLIENT_OPTION_NAMES,
  'workerToken',
  'workerIdentityTokenFile',
  'prefetch',
  'limitKey',
  'prefix',
  'sharedQueues',
  'bullmq',
];

/** Checks the options of `useSynod`. Returns the copy of BullMQ that they name, or else the installed one, and the rest. */
export function checkOptions(
  given: ConnectionOptions & { readonly bullmq?: object | undefined },
  installedBullmq: typeof Bullmq,
): { library: typeof Bullmq; options: ConnectionOptions } {
  const { bullmq = installedBullmq, ...options } = settingsOf(given, 'options', OPTION_NAMES);
  const library = bullmq as typeof Bullmq;
  if (typeof library.setDefaultBackendFactory !== 'function') {
    throw new TypeError('Synod needs BullMQ 6, which has pluggable backends: upgrade the package bullmq');
  }
  if (options.limitKey !== undefined && typeof options.limitKey !== 'function') {
    throw new TypeError('The option limitKey of useSynod() must be a function, such as ({ data }) => data.orgId');
  }
  for (const name of ['sharedQueues', 'inheritLimitKey'] as const) {
    if (options[name] !== undefined && typeof options[name] !== 'boolean') {
      throw new TypeError(`The option ${name} of useSynod() must be true or false`);
    }
  }
  if (options.prefix !== undefined) checkNamespace(options.prefix, 'The option prefix of useSynod()');
  return { library, options };
}
