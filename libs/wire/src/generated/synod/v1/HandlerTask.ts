// Original file: synod/v1/job.proto

import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';

export interface HandlerTask {
  'handler'?: (string) | undefined;
  'payload'?: (Buffer | Uint8Array | string) | undefined;
  'secretPayload'?: (boolean) | undefined;
  'payloadRef'?: (_synod_v1_ValueRef | null) | undefined;
}

export interface HandlerTask__Output {
  'handler': (string);
  'payload': (Buffer);
  'secretPayload': (boolean);
  'payloadRef': (_synod_v1_ValueRef__Output | null);
}
