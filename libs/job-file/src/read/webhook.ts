import type { WebhookSpec } from '@synod/client';
import { isFields, keysOf, malformed, messageOf, refuseUnknown } from './fields.js';
import type { FilePlace } from './file-place.js';

/** Parses a schedule's `webhook: {verify: github}`. The client validates the value of `verify`. */
export function parseWebhook(value: unknown, place: FilePlace): WebhookSpec {
  if (!isFields(value)) throw malformed(place, 'needs a mapping, such as {verify: github}');
  refuseUnknown(value, keysOf('WebhookSpec'), place);
  if (value['verify'] === undefined) throw malformed(place, 'needs the key verify: token, github, standard or stripe');
  return messageOf('WebhookSpec', value, place);
}
