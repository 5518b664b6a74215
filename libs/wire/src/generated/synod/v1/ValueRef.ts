// Original file: synod/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface ValueRef {
  'sha256'?: (string) | undefined;
  'sizeBytes'?: (number | string | Long) | undefined;
  'expired'?: (boolean) | undefined;
}

export interface ValueRef__Output {
  'sha256': (string);
  'sizeBytes': (string);
  'expired': (boolean);
}
