// Original file: synod/v1/limit_service.proto

import type { Long } from '@grpc/proto-loader';

export interface SetLimitResponse {
  'revision'?: (number | string | Long) | undefined;
}

export interface SetLimitResponse__Output {
  'revision': (string);
}
