// Original file: synod/v1/limit_service.proto

import type { Long } from '@grpc/proto-loader';

export interface ResetLimitRequest {
  'name'?: (string) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  '_ifRevision'?: "ifRevision" | undefined;
}

export interface ResetLimitRequest__Output {
  'name': (string);
  'ifRevision'?: (string);
  '_ifRevision'?: "ifRevision";
}
