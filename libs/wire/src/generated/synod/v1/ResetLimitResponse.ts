// Original file: synod/v1/limit_service.proto

import type { Long } from '@grpc/proto-loader';

export interface ResetLimitResponse {
  'revision'?: (number | string | Long) | undefined;
}

export interface ResetLimitResponse__Output {
  'revision': (string);
}
