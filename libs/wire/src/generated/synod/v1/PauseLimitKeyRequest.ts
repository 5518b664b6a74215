// Original file: synod/v1/limit_service.proto

import type { Long } from '@grpc/proto-loader';

export interface PauseLimitKeyRequest {
  'name'?: (string) | undefined;
  'limitKey'?: (string) | undefined;
  'reason'?: (string) | undefined;
  'forMs'?: (number | string | Long) | undefined;
  '_forMs'?: "forMs" | undefined;
}

export interface PauseLimitKeyRequest__Output {
  'name': (string);
  'limitKey': (string);
  'reason': (string);
  'forMs'?: (string);
  '_forMs'?: "forMs";
}
