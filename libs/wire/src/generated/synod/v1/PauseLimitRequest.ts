// Original file: synod/v1/limit_service.proto

import type { Long } from '@grpc/proto-loader';

export interface PauseLimitRequest {
  'name'?: (string) | undefined;
  'reason'?: (string) | undefined;
  'forMs'?: (number | string | Long) | undefined;
  '_forMs'?: "forMs" | undefined;
}

export interface PauseLimitRequest__Output {
  'name': (string);
  'reason': (string);
  'forMs'?: (string);
  '_forMs'?: "forMs";
}
