// Original file: synod/v1/limit_service.proto

import type { LimitSettings as _synod_v1_LimitSettings, LimitSettings__Output as _synod_v1_LimitSettings__Output } from '../../synod/v1/LimitSettings.js';
import type { Long } from '@grpc/proto-loader';

export interface SetLimitRequest {
  'name'?: (string) | undefined;
  'settings'?: (_synod_v1_LimitSettings | null) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  '_ifRevision'?: "ifRevision" | undefined;
}

export interface SetLimitRequest__Output {
  'name': (string);
  'settings': (_synod_v1_LimitSettings__Output | null);
  'ifRevision'?: (string);
  '_ifRevision'?: "ifRevision";
}
