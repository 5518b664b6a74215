// Original file: synod/v1/job_service.proto

import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';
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
  '_priority'?: "priority";
  '_delayMs'?: "delayMs";
  '_payload'?: "payload";
  '_fencingToken'?: "fencingToken";
}
