// Original file: synod/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface NotKept {
  'beforeMs'?: (number | string | Long) | undefined;
  'setting'?: (string) | undefined;
  'reason'?: (string) | undefined;
}

export interface NotKept__Output {
  'beforeMs': (string);
  'setting': (string);
  'reason': (string);
}
