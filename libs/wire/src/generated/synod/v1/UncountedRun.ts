// Original file: synod/v1/schedule_service.proto

import type { Long } from '@grpc/proto-loader';

export interface UncountedRun {
  'jobId'?: (string) | undefined;
  'nominalMs'?: (number | string | Long) | undefined;
  'state'?: (string) | undefined;
  'reason'?: (string) | undefined;
}

export interface UncountedRun__Output {
  'jobId': (string);
  'nominalMs': (string);
  'state': (string);
  'reason': (string);
}
