// Original file: synod/v1/job_sets.proto

import type { Long } from '@grpc/proto-loader';

export interface GetStatsRequest {
  'sinceMs'?: (number | string | Long) | undefined;
  'stepMs'?: (number) | undefined;
  'queue'?: (string) | undefined;
  'childJobs'?: (boolean) | undefined;
  '_sinceMs'?: "sinceMs" | undefined;
}

export interface GetStatsRequest__Output {
  'sinceMs'?: (string);
  'stepMs': (number);
  'queue': (string);
  'childJobs': (boolean);
  '_sinceMs'?: "sinceMs";
}
