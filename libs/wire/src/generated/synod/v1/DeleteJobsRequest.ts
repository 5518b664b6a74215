// Original file: synod/v1/job_sets.proto

import type { JobFilter as _synod_v1_JobFilter, JobFilter__Output as _synod_v1_JobFilter__Output } from '../../synod/v1/JobFilter.js';
import type { Long } from '@grpc/proto-loader';

export interface DeleteJobsRequest {
  'jobIds'?: readonly (string)[] | undefined;
  'filter'?: (_synod_v1_JobFilter | null) | undefined;
  'dryRun'?: (boolean) | undefined;
  'cursor'?: (string) | undefined;
  'ifRevisions'?: readonly (number | string | Long)[] | undefined;
  'immediate'?: (boolean) | undefined;
  'withoutRecord'?: (boolean) | undefined;
}

export interface DeleteJobsRequest__Output {
  'jobIds': (string)[];
  'filter': (_synod_v1_JobFilter__Output | null);
  'dryRun': (boolean);
  'cursor': (string);
  'ifRevisions': (string)[];
  'immediate': (boolean);
  'withoutRecord': (boolean);
}
