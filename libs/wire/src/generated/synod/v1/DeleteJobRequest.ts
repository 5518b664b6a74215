// Original file: synod/v1/job_service.proto

import type { Long } from '@grpc/proto-loader';

export interface DeleteJobRequest {
  'jobId'?: (string) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  'immediate'?: (boolean) | undefined;
}

export interface DeleteJobRequest__Output {
  'jobId': (string);
  'ifRevision': (string);
  'immediate': (boolean);
}
