// Payloads that are small enough by themselves may still be too large together. Only a coordinator knows exactly what
// jobs take, with their defaults and with what steps inherit or share. So a request is first sent as it is, and its
// payloads go to the value store only if it doesn't fit. Jobs that fit never need the store, or a worker that can read it.
import { MAX_MESSAGE_BYTES } from '@synod/rpc';
import { ALWAYS_INLINE_BYTES, JOBS_TOO_LARGE, PAYLOAD_MAX_BYTES } from '@synod/wire';
import type { WireHandlerTaskInput, WireJobSpecInput } from '@synod/wire';
import { SynodClientError } from '../errors.js';
import { allJobsOf } from '../specs/inner-jobs.js';
import { refOf } from './large-payloads.js';

export type Specs = readonly (WireJobSpecInput | null | undefined)[];
type InlineTask = WireHandlerTaskInput & { readonly payload: Uint8Array };

/**
 * How many bytes of payloads stay inline after each refusal. The first budget suits a batch, a workflow or a call, and the
 * second a job with `onFailure`. The last is for jobs whose other fields take the room. A request that is repeated with an
 * idempotency key must be equal to the first, so these numbers must not change, and the Python library has the same.
 */
const INLINE_BUDGETS_BYTES = [2 * 1024 * 1024, PAYLOAD_MAX_BYTES, 0];

/** Returns the indexes of the payloads to store, largest first, so that the others fit the next smaller budget. */
export function pickSurplus(sizes: readonly number[]): number[] {
  let inlineBytes = sizes.reduce((sum, size) => sum + size, 0);
  const budgetBytes = INLINE_BUDGETS_BYTES.find((budget) => budget < inlineBytes) ?? 0;
  const picked: number[] = [];
  for (const [index, size] of [...sizes.entries()].sort(([, left], [, right]) => right - left)) {
    if (inlineBytes <= budgetBytes) break;
    picked.push(index);
    inlineBytes -= size;
  }
  return picked;
}

/**
 * Makes specs smaller, by replacing their largest payloads with references in place. Returns the distinct payloads to
 * upload, or an empty list if only secret and tiny payloads are left.
 */
export function detachSurplus(specs: Specs): Uint8Array[] {
  const tasks = movableTasks(specs);
  const detached = new Map<string, Uint8Array>();
  for (const index of pickSurplus(tasks.map(({ payload }) => payload.length))) {
    const task = tasks[index] as InlineTask;
    const payloadRef = refOf(task.payload);
    detached.set(payloadRef.sha256, task.payload);
    Object.assign(task, { payload: undefined, payloadRef });
  }
  return [...detached.values()];
}

/** Detaches the surplus of specs that no message could hold, which saves encoding them for a certain refusal. */
export function detachUnsendable(specs: Specs): Uint8Array[] {
  return movableBytes(specs) > MAX_MESSAGE_BYTES ? detachSurplus(specs) : [];
}

/** Detaches the surplus of specs whose request has failed. Throws `error` again if that can't help. */
export function detachAfterRefusal(specs: Specs, error: unknown): Uint8Array[] {
  const surplus = isSizeRefusal(error) ? detachSurplus(specs) : [];
  if (surplus.length === 0) throw error;
  return surplus;
}

export function isSizeRefusal(error: unknown): boolean {
  if (!(error instanceof SynodClientError)) return false;
  const { reason, violations } = error.facts;
  if (reason === 'MESSAGE_TOO_LARGE' || reason === 'REQUEST_TOO_LARGE') return true;
  return violations.some((violation) => violation.reason === JOBS_TOO_LARGE);
}

/** Returns the total size of the inline payloads that could go to the value store. */
export function movableBytes(specs: Specs): number {
  let bytes = 0;
  for (const { payload } of movableTasks(specs)) bytes += payload.length;
  return bytes;
}

function movableTasks(specs: Specs): InlineTask[] {
  const tasks: InlineTask[] = [];
  for (const { handler } of allJobsOf(specs)) {
    if (!handler?.payload || handler.secretPayload || handler.payloadRef) continue;
    if (handler.payload.length > ALWAYS_INLINE_BYTES) tasks.push(handler as InlineTask);
  }
  return tasks;
}
