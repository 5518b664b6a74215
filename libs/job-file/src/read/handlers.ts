import type { HandlerTaskSpec } from '@synod/client';
import { flag, isFields, malformed, needsOne, refuseUnknown, scalar, wholeNumber } from './fields.js';
import type { Fields } from './fields.js';
import type { FilePlace } from './file-place.js';
import { bytesOrJson } from './json-text.js';

/** The ways to give a handler its payload. */
export const PAYLOAD_KEYS: readonly string[] = ['payload', 'payloadFile', 'payloadRef'];

/** Where a job file names a `payloadFile`, which has yet to be read. */
export interface PayloadFile {
  readonly path: string;
  readonly place: FilePlace;
}

const payloadFiles = new WeakMap<HandlerTaskSpec, PayloadFile>();

/** Parses `handler` and the keys beside it. `packJobFile` later reads a `payloadFile`. @throws JobFileError */
export function parseHandler(job: Fields, place: FilePlace): HandlerTaskSpec {
  const { payload, payloadFile, payloadRef, secretPayload } = job;
  if (PAYLOAD_KEYS.some((key) => job[key] !== undefined)) needsOne(job, PAYLOAD_KEYS, place);
  const task = {
    handler: scalar(job['handler'], place.at('handler')),
    ...(payload === undefined ? {} : { payload: bytesOrJson(payload, place.at('payload')) }),
    ...(payloadRef === undefined ? {} : { payloadRef: parseValueRef(payloadRef, place.at('payloadRef')) }),
    ...(secretPayload === undefined ? {} : { secretPayload: flag(secretPayload, place.at('secretPayload')) }),
  };
  if (payloadFile === undefined) return task;
  const at = place.at('payloadFile');
  payloadFiles.set(task, { path: scalar(payloadFile, at), place: at });
  return task;
}

export function payloadFileOf(task: HandlerTaskSpec): PayloadFile | undefined {
  return payloadFiles.get(task);
}

function parseValueRef(ref: unknown, place: FilePlace): NonNullable<HandlerTaskSpec['payloadRef']> {
  if (!isFields(ref) || ref['sha256'] === undefined || ref['sizeBytes'] === undefined)
    throw malformed(place, 'needs a mapping with the keys sha256 and sizeBytes');
  refuseUnknown(ref, ['sha256', 'sizeBytes'], place);
  return {
    sha256: scalar(ref['sha256'], place.at('sha256')),
    sizeBytes: wholeNumber(ref['sizeBytes'], place.at('sizeBytes')),
  };
}
