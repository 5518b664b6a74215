import type { HandlerTask } from '@synod/jobs';
import { PAYLOAD_MAX_BYTES, VALUE_MAX_BYTES } from '@synod/wire';
import type { WireJobSpec } from '@synod/wire';
import { base64, messageReader, text } from '../validation/reader.js';
import { HANDLER_RULE } from '../validation/rules.js';
import { unmasked } from '../secrets/secrets.js';
import { STORED_PLACEHOLDER_BASE64 } from '../jobs/shown-values.js';
import { readValueRef, uploadAdvice } from '../jobs/values.js';
import { pathOf } from '../validation/violations.js';
import type { Violations } from '../validation/violations.js';

/** Reads a task whose payload is inline and within the limit. */
export const readHandlerTask = messageReader<HandlerTask>(
  'HandlerTask',
  {
    kind: () => 'handler',
    handler: text(HANDLER_RULE),
    payload: unmasked(base64(PAYLOAD_MAX_BYTES)),
  },
  ['payloadRef'],
);

const SECRET_ADVICE = 'a secret payload never goes to the value store, so pass the large part without the mark';

/** Reads a task whose payload is in the value store, or is too large to be inline. */
export function readLargeHandlerTask(
  wire: NonNullable<WireJobSpec['handler']>,
  prefix: string,
  violations: Violations,
  hasValueStore: boolean | undefined,
): HandlerTask {
  const task = readHandlerTask({ ...wire, payload: undefined }, prefix, violations);
  const inlineBytes = wire.payload?.length ?? 0;
  if (!wire.payloadRef) {
    const limit = `has ${inlineBytes} bytes; at most ${PAYLOAD_MAX_BYTES} are allowed`;
    const advice = task.secretPayload ? SECRET_ADVICE : largePayloadAdvice(inlineBytes, hasValueStore);
    violations.add(prefix, 'payload', `${limit}: ${advice}`);
    return task;
  }
  // A list shows the placeholder beside the reference, and a client may send both back.
  if (inlineBytes > 0 && wire.payload?.toString('base64') !== STORED_PLACEHOLDER_BASE64)
    violations.add(prefix, 'payload_ref', 'is given together with payload: keep one');
  if (task.secretPayload) violations.add(prefix, 'payload_ref', `is given with secret_payload: ${SECRET_ADVICE}`);
  return { ...task, payloadRef: readValueRef(wire.payloadRef, pathOf(prefix, 'payload_ref'), violations) };
}

function largePayloadAdvice(sizeBytes: number, hasValueStore: boolean | undefined): string {
  if (sizeBytes <= VALUE_MAX_BYTES) return uploadAdvice('payload_ref', hasValueStore);
  return `even a value store takes only ${VALUE_MAX_BYTES}, so keep the data elsewhere and pass its address`;
}
