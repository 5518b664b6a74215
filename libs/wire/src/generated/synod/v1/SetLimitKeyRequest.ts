// Original file: synod/v1/limit_service.proto

import type { KeyLimits as _synod_v1_KeyLimits, KeyLimits__Output as _synod_v1_KeyLimits__Output } from '../../synod/v1/KeyLimits.js';
import type { Long } from '@grpc/proto-loader';

export interface SetLimitKeyRequest {
  'name'?: (string) | undefined;
  'limitKey'?: (string) | undefined;
  'limits'?: (_synod_v1_KeyLimits | null) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  '_ifRevision'?: "ifRevision" | undefined;
}

export interface SetLimitKeyRequest__Output {
  'name': (string);
  'limitKey': (string);
  'limits': (_synod_v1_KeyLimits__Output | null);
  'ifRevision'?: (string);
  '_ifRevision'?: "ifRevision";
}
