// A coordinator stores a message's data when that is needed. The client uploads only what is too large for a request.
import { JOURNAL_VALUE_MAX_BYTES, SENT_DATA_MAX_BYTES, VALUE_MAX_BYTES } from '@synod/wire';
import type { CallOptions, Calls } from '../connection/calls.js';
import { invalid } from '../convert/checks.js';
import type { SynodClientError } from '../errors.js';
import { toClientError } from '../connection/faults.js';
import type { ValueRef } from '../generated/api-types.js';
import type { OutgoingMessage, Recipient } from '../jobs/messages.js';
import { unlessThrown } from '../values/text-of.js';
import { lacksValueStore, uploadValue } from './transfers.js';

/**
 * Returns a message's data if it has to be uploaded. No coordinator reads such data, so it is checked here.
 * @throws SynodClientError `invalidArgument`
 */
export function dataToUpload(to: Recipient, { data }: OutgoingMessage): Uint8Array | undefined {
  const sizeBytes = Buffer.byteLength(data);
  if (sizeBytes <= SENT_DATA_MAX_BYTES) return undefined;
  if ('spec' in to && to.spec.handler?.secretPayload) throw tooLargeForSecretJob(sizeBytes);
  if (sizeBytes > VALUE_MAX_BYTES) {
    throw invalid('data', `has ${sizeBytes} bytes, more than ${VALUE_MAX_BYTES}: store it, and send its address`);
  }
  if (unlessThrown((): unknown => JSON.parse(data)) === undefined) throw invalid('data', 'must be JSON');
  return Buffer.from(data);
}

/** @throws SynodClientError */
export async function uploadData(calls: Calls, data: Uint8Array, options: CallOptions): Promise<ValueRef> {
  try {
    return await uploadValue(calls, data, options);
  } catch (error) {
    if (!lacksValueStore(error)) throw error;
    const { message } = toClientError(error);
    throw invalid('data', `has ${data.length} bytes; at most ${JOURNAL_VALUE_MAX_BYTES} are allowed. ${message}`);
  }
}

export function tooLargeForSecretJob(sizeBytes: number): SynodClientError {
  return invalid(
    'data',
    `has ${sizeBytes} bytes, but a job with a secret payload takes at most ${JOURNAL_VALUE_MAX_BYTES}`,
  );
}
