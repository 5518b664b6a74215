// Original file: synod/v1/job_sets.proto

import type { JobFilter as _synod_v1_JobFilter, JobFilter__Output as _synod_v1_JobFilter__Output } from '../../synod/v1/JobFilter.js';
import type { Long } from '@grpc/proto-loader';

export interface ChangeJobsRequest {
  'jobIds'?: readonly (string)[] | undefined;
  'filter'?: (_synod_v1_JobFilter | null) | undefined;
  'dryRun'?: (boolean) | undefined;
  'priority'?: (number) | undefined;
  'queue'?: (string) | undefined;
  'cursor'?: (string) | undefined;
  'ifRevisions'?: readonly (number | string | Long)[] | undefined;
  'delayMs'?: (number | string | Long) | undefined;
  '_priority'?: "priority" | undefined;
  '_delayMs'?: "delayMs" | undefined;
}

export interface ChangeJobsRequest__Output {
  'jobIds': (string)[];
  'filter': (_synod_v1_JobFilter__Output | null);
  'dryRun': (boolean);
  'priority'?: (number);
  'queue': (string);
  'cursor': (string);
  'ifRevisions': (string)[];
  'delayMs'?: (string);
  '_priority'?: "priority";
  '_delayMs'?: "delayMs";
}
