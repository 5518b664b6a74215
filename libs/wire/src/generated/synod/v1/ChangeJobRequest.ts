// Original file: synod/v1/job_service.proto

import type { Long } from '@grpc/proto-loader';

export interface ChangeJobRequest {
  'jobId'?: (string) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  'priority'?: (number) | undefined;
  'queue'?: (string) | undefined;
  'delayMs'?: (number | string | Long) | undefined;
  '_priority'?: "priority" | undefined;
  '_delayMs'?: "delayMs" | undefined;
}

export interface ChangeJobRequest__Output {
  'jobId': (string);
  'ifRevision': (string);
  'priority'?: (number);
  'queue': (string);
  'delayMs'?: (string);
  '_priority'?: "priority";
  '_delayMs'?: "delayMs";
}
