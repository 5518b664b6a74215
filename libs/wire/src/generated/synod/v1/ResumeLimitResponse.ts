// Original file: synod/v1/limit_service.proto

import type { Long } from '@grpc/proto-loader';

export interface ResumeLimitResponse {
  'revision'?: (number | string | Long) | undefined;
}

export interface ResumeLimitResponse__Output {
  'revision': (string);
}
