import type { ChangeJob } from '@synod/jobs';
import { PAYLOAD_MAX_BYTES } from '@synod/wire';
import type { WireChangeJobRequest } from '@synod/wire';
import { fencingTokenFromString } from '../integers.js';
import { readHandlerTask, readLargeHandlerTask } from '../specs/handler-task.js';
import type { Violations } from '../validation/violations.js';

/** Reads the new payload of a ChangeJob request, by the rules for a submitted one. Undefined if there is none. */
export function readCorrection(request: WireChangeJobRequest, violations: Violations): ChangeJob['correction'] {
  const { fresh, fencingToken } = request;
  if (request.payload === undefined && !request.payloadRef) {
    if (fresh) violations.add('', 'fresh', 'is given without a payload: give one, or retry the job instead');
    if (fencingToken) violations.add('', 'fencing_token', 'is given without a payload: leave it out');
    return undefined;
  }
  const task = {
    handler: 'any',
    secretPayload: false,
    payload: request.payload ?? Buffer.alloc(0),
    payloadRef: request.payloadRef,
  };
  const { payload, payloadRef } =
    task.payloadRef || task.payload.length > PAYLOAD_MAX_BYTES
      ? readLargeHandlerTask(task, '', violations, undefined)
      : readHandlerTask(task, '', violations);
  return {
    payload,
    ...(payloadRef && { payloadRef }),
    ...(fresh && { fresh }),
    ...(fencingToken && { fencingToken: fencingTokenFromString(fencingToken) }),
  };
}
