// Original file: synod/v1/agent_service.proto

import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';

export interface StoredResult {
  'step'?: (string) | undefined;
  'index'?: (number) | undefined;
  'value'?: (_synod_v1_ValueRef | null) | undefined;
  '_index'?: "index" | undefined;
}

export interface StoredResult__Output {
  'step': (string);
  'index'?: (number);
  'value': (_synod_v1_ValueRef__Output | null);
  '_index'?: "index";
}
