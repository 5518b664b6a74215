// Original file: synod/v1/job_sets.proto

import type { Long } from '@grpc/proto-loader';

export interface JobCount {
  'key'?: (string) | undefined;
  'count'?: (number | string | Long) | undefined;
}

export interface JobCount__Output {
  'key': (string);
  'count': (string);
}
