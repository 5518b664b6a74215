import { unreachable } from '@synod/base';
import type { CommandRefusal } from '@synod/jobs';
import type { StatusDescription } from '@synod/wire';
import { status } from './status.js';

type LimitCode =
  | 'limitUnknown'
  | 'tooManyLimits'
  | 'queueInTooManyLimits'
  | 'limitHasKeySettings'
  | 'limitIsPaused'
  | 'limitNotCovered';

/** Describes a refusal that concerns a named limit. */
export function describeLimitRefusal(
  refusal: Extract<CommandRefusal, { readonly code: LimitCode }>,
): StatusDescription {
  switch (refusal.code) {
    case 'limitUnknown':
      return status(
        'LIMIT_UNKNOWN',
        `There is no limit ${refusal.name}: \`synod limit list\` shows the limits, and ` +
          `\`synod limit set ${refusal.name} --queues A,B\` creates this one.`,
        { metadata: { name: refusal.name } },
      );
    case 'tooManyLimits':
      return status(
        'TOO_MANY_LIMITS',
        `The cluster already has ${refusal.limit} named limits: delete one that is no longer needed. One limit serves ` +
          'all customers, because it counts each limit key separately.',
        { metadata: { limit: String(refusal.limit) } },
      );
    case 'queueInTooManyLimits':
      return status(
        'QUEUE_IN_TOO_MANY_LIMITS',
        `Queue ${refusal.queue} is already in ${refusal.limit} named limits: take it out of one of them first. ` +
          `\`synod queue show ${refusal.queue}\` names them.`,
        { metadata: { queue: refusal.queue, limit: String(refusal.limit) } },
      );
    case 'limitHasKeySettings':
      return status(
        'KEYS_HAVE_SETTINGS',
        `Limit ${refusal.name} has keys with their own limits or a pause (${refusal.count} now), which deleting it would ` +
          `end: list them with \`synod limit keys ${refusal.name}\`, and if they may go, run ` +
          `\`synod limit delete ${refusal.name} --force\`.`,
        { metadata: { name: refusal.name, count: String(refusal.count) } },
      );
    case 'limitIsPaused':
      return status(
        'LIMIT_PAUSED',
        `Limit ${refusal.name} is paused, and pruning it would start its jobs: first resume it, or run ` +
          `\`synod limit delete ${refusal.name}\`.`,
        { metadata: { name: refusal.name } },
      );
    case 'limitNotCovered':
      return status(
        'WRONG_QUEUE',
        `This token is not for all queues of the limit ${refusal.name}: \`synod whoami\` names the token's queues.`,
        { metadata: { name: refusal.name } },
      );
    default:
      return unreachable(refusal);
  }
}
