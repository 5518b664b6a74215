// Original file: synod/v1/job_sets.proto

import type { Long } from '@grpc/proto-loader';

export interface Durations {
  'meanMs'?: (number | string | Long) | undefined;
  'p50Ms'?: (number | string | Long) | undefined;
  'p95Ms'?: (number | string | Long) | undefined;
  'maxMs'?: (number | string | Long) | undefined;
}

export interface Durations__Output {
  'meanMs': (string);
  'p50Ms': (string);
  'p95Ms': (string);
  'maxMs': (string);
}
