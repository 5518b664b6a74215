// Original file: synod/v1/limit_service.proto

import type { Long } from '@grpc/proto-loader';

export interface PauseLimitResponse {
  'revision'?: (number | string | Long) | undefined;
}

export interface PauseLimitResponse__Output {
  'revision': (string);
}
