// Original file: synod/v1/limit_service.proto

import type { Long } from '@grpc/proto-loader';

export interface SetLimitKeyResponse {
  'revision'?: (number | string | Long) | undefined;
}

export interface SetLimitKeyResponse__Output {
  'revision': (string);
}
