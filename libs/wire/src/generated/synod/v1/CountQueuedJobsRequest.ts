// Original file: synod/v1/job_sets.proto

import type { Long } from '@grpc/proto-loader';

export interface CountQueuedJobsRequest {
  'queue'?: (string) | undefined;
  'dueBeforeMs'?: (number | string | Long) | undefined;
  'priorities'?: readonly (number)[] | undefined;
}

export interface CountQueuedJobsRequest__Output {
  'queue': (string);
  'dueBeforeMs': (string);
  'priorities': (number)[];
}
