// Original file: synod/v1/job_sets.proto

import type { JobFilter as _synod_v1_JobFilter, JobFilter__Output as _synod_v1_JobFilter__Output } from '../../synod/v1/JobFilter.js';

export interface ChangeJobsRequest {
  'jobIds'?: readonly (string)[] | undefined;
  'filter'?: (_synod_v1_JobFilter | null) | undefined;
  'dryRun'?: (boolean) | undefined;
  'priority'?: (number) | undefined;
  'queue'?: (string) | undefined;
  'cursor'?: (string) | undefined;
  '_priority'?: "priority" | undefined;
}

export interface ChangeJobsRequest__Output {
  'jobIds': (string)[];
  'filter': (_synod_v1_JobFilter__Output | null);
  'dryRun': (boolean);
  'priority'?: (number);
  'queue': (string);
  'cursor': (string);
  '_priority'?: "priority";
}
