// Original file: synod/v1/limit_service.proto

import type { Long } from '@grpc/proto-loader';

export interface DeleteLimitRequest {
  'name'?: (string) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  'force'?: (boolean) | undefined;
  '_ifRevision'?: "ifRevision" | undefined;
}

export interface DeleteLimitRequest__Output {
  'name': (string);
  'ifRevision'?: (string);
  'force': (boolean);
  '_ifRevision'?: "ifRevision";
}
