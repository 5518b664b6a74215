// Original file: synod/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface QuotaWait {
  'name'?: (string) | undefined;
  'sinceMs'?: (number | string | Long) | undefined;
}

export interface QuotaWait__Output {
  'name': (string);
  'sinceMs': (string);
}
