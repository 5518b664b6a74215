// Original file: synod/v1/job_sets.proto

import type { JobFilter as _synod_v1_JobFilter, JobFilter__Output as _synod_v1_JobFilter__Output } from '../../synod/v1/JobFilter.js';
import type { JobGrouping as _synod_v1_JobGrouping, JobGrouping__Output as _synod_v1_JobGrouping__Output } from '../../synod/v1/JobGrouping.js';

export interface CountJobsRequest {
  'filter'?: (_synod_v1_JobFilter | null) | undefined;
  'groupBy'?: (_synod_v1_JobGrouping) | undefined;
  'quick'?: (boolean) | undefined;
}

export interface CountJobsRequest__Output {
  'filter': (_synod_v1_JobFilter__Output | null);
  'groupBy': (_synod_v1_JobGrouping__Output);
  'quick': (boolean);
}
