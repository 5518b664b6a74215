// Original file: synod/v1/agent_service.proto

import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';

export interface Restart {
  'payload'?: (Buffer | Uint8Array | string) | undefined;
  'payloadRef'?: (_synod_v1_ValueRef | null) | undefined;
}

export interface Restart__Output {
  'payload': (Buffer);
  'payloadRef': (_synod_v1_ValueRef__Output | null);
}
