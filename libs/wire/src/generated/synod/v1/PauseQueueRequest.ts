// Original file: synod/v1/queue_service.proto

import type { Long } from '@grpc/proto-loader';

export interface PauseQueueRequest {
  'queue'?: (string) | undefined;
  'reason'?: (string) | undefined;
  'forMs'?: (number | string | Long) | undefined;
  '_forMs'?: "forMs" | undefined;
}

export interface PauseQueueRequest__Output {
  'queue': (string);
  'reason': (string);
  'forMs'?: (string);
  '_forMs'?: "forMs";
}
