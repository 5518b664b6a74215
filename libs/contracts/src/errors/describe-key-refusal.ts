import type { CommandRefusal } from '@synod/jobs';
import type { StatusDescription } from '@synod/wire';
import { status } from './status.js';

type KeyRefusal = Extract<
  CommandRefusal,
  { readonly code: 'keysNotTracked' | 'keysHaveSettings' | 'tooManyKeySettings' }
>;

/** Describes a refusal that concerns the limits and pauses of single limit keys. */
export function describeKeyRefusal(refusal: KeyRefusal): StatusDescription {
  if (refusal.code === 'tooManyKeySettings') {
    const { limit, queue, limitName } = refusal;
    const owner = limitName ? `Limit ${limitName}` : queue ? `Queue ${queue}` : 'The cluster';
    const reset = limitName ? `synod limit reset ${limitName}` : 'synod queue reset QUEUE';
    return status(
      'TOO_MANY_KEY_SETTINGS',
      `${owner} already has ${limit} keys with their own limits or a pause: reset the keys that no longer need them, ` +
        `with \`${reset} --key KEY\`.`,
      { metadata: { limit: String(limit), ...(queue !== undefined && { queue }) } },
    );
  }
  const { queue } = refusal;
  if (refusal.code === 'keysNotTracked') {
    return status(
      'KEYS_NOT_TRACKED',
      `Queue ${queue} has no maxRunningPerKey, which the limits and pauses of single keys need: first run ` +
        `\`synod queue set ${queue} --max-running-per-key N\`. If the queue is in a named limit, use \`synod limit\` instead.`,
      { metadata: { queue } },
    );
  }
  return status(
    'KEYS_HAVE_SETTINGS',
    `Queue ${queue} must keep maxRunningPerKey while its keys have their own limits or a pause (${refusal.count} now): ` +
      `list them with \`synod queue keys ${queue}\`, and remove each with \`synod queue reset ${queue} --key KEY\`.`,
    { metadata: { queue, count: String(refusal.count) } },
  );
}
