// Original file: synod/v1/job_service.proto

import type { Long } from '@grpc/proto-loader';

export interface LogSpan {
  'from'?: (number | string | Long) | undefined;
  'to'?: (number | string | Long) | undefined;
  'sizeBytes'?: (number | string | Long) | undefined;
  'truncated'?: (boolean) | undefined;
}

export interface LogSpan__Output {
  'from': (string);
  'to': (string);
  'sizeBytes': (string);
  'truncated': (boolean);
}
