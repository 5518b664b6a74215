// Original file: synod/v1/job_service.proto

import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';
import type { KeptOutput as _synod_v1_KeptOutput, KeptOutput__Output as _synod_v1_KeptOutput__Output } from '../../synod/v1/KeptOutput.js';
import type { Long } from '@grpc/proto-loader';

export interface ChangeJobRequest {
  'jobId'?: (string) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  'priority'?: (number) | undefined;
  'queue'?: (string) | undefined;
  'delayMs'?: (number | string | Long) | undefined;
  'payload'?: (Buffer | Uint8Array | string) | undefined;
  'payloadRef'?: (_synod_v1_ValueRef | null) | undefined;
  'fresh'?: (boolean) | undefined;
  'fencingToken'?: (number | string | Long) | undefined;
  'releaseKey'?: (boolean) | undefined;
  'clearOutput'?: (boolean) | undefined;
  'keptOutput'?: readonly (_synod_v1_KeptOutput)[] | undefined;
  '_priority'?: "priority" | undefined;
  '_delayMs'?: "delayMs" | undefined;
  '_payload'?: "payload" | undefined;
  '_fencingToken'?: "fencingToken" | undefined;
}

export interface ChangeJobRequest__Output {
  'jobId': (string);
  'ifRevision': (string);
  'priority'?: (number);
  'queue': (string);
  'delayMs'?: (string);
  'payload'?: (Buffer);
  'payloadRef': (_synod_v1_ValueRef__Output | null);
  'fresh': (boolean);
  'fencingToken'?: (string);
  'releaseKey': (boolean);
  'clearOutput': (boolean);
  'keptOutput': (_synod_v1_KeptOutput__Output)[];
  '_priority'?: "priority";
  '_delayMs'?: "delayMs";
  '_payload'?: "payload";
  '_fencingToken'?: "fencingToken";
}
