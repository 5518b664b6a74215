import type { CallOptions, Calls } from '../connection/calls.js';
import { clientError, type SynodClientError } from '../errors.js';
import { toClientError } from '../connection/faults.js';
import { detachLargePayloads } from './large-payloads.js';
import { detachAfterRefusal, detachUnsendable, type Specs } from './surplus-payloads.js';
import { lacksValueStore, uploadPayloads } from './transfers.js';
import { uploadSmallValues } from './value-batches.js';

interface SendSpecsOptions extends CallOptions {
  /** If true, the request stores nothing, so its payloads needn't be uploaded. */
  readonly dryRun?: boolean;
}

/**
 * Calls `send`, whose request holds `specs`, with the payloads that don't fit the request in the value store. The specs
 * are changed in place, and `send` is called again if the cluster refuses them for their size.
 * @throws SynodClientError
 */
export async function sendSpecs<Response>(
  calls: Calls,
  specs: Specs,
  options: SendSpecsOptions,
  send: () => Promise<Response>,
): Promise<Response> {
  const large = detachLargePayloads(specs);
  if (large.length > 0 && !options.dryRun) await uploadPayloads(calls, large, options);
  let surplus = detachUnsendable(specs);
  let refusal: SynodClientError | undefined;
  for (;;) {
    if (surplus.length > 0 && !options.dryRun) await uploadSurplus(calls, surplus, options, refusal);
    try {
      return await send();
    } catch (error) {
      surplus = detachAfterRefusal(specs, error);
      refusal = toClientError(error);
    }
  }
}

/** In a cluster without a value store, the jobs are simply too large, so the error has the facts of `refusal`. */
async function uploadSurplus(
  calls: Calls,
  payloads: readonly Uint8Array[],
  options: CallOptions,
  refusal = clientError('invalidArgument', 'The jobs are too large for one request: send less at a time.', {
    reason: 'MESSAGE_TOO_LARGE',
  }),
): Promise<void> {
  try {
    await uploadSmallValues(calls, payloads, options);
  } catch (error) {
    if (!lacksValueStore(error)) throw error;
    const advice = "Their payloads wouldn't count if the coordinators had a --value-store.";
    throw clientError('invalidArgument', `${refusal.message} ${advice}`, { ...refusal.facts, cause: error });
  }
}
