// Original file: synod/v1/job_service.proto

import type { Long } from '@grpc/proto-loader';

export interface CancelJobRequest {
  'jobId'?: (string) | undefined;
  'reason'?: (string) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  'force'?: (boolean) | undefined;
}

export interface CancelJobRequest__Output {
  'jobId': (string);
  'reason': (string);
  'ifRevision': (string);
  'force': (boolean);
}
