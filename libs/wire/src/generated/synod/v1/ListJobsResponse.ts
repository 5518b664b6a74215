// Original file: synod/v1/job_service.proto

import type { Job as _synod_v1_Job, Job__Output as _synod_v1_Job__Output } from '../../synod/v1/Job.js';
import type { NotKept as _synod_v1_NotKept, NotKept__Output as _synod_v1_NotKept__Output } from '../../synod/v1/NotKept.js';

export interface ListJobsResponse {
  'jobs'?: readonly (_synod_v1_Job)[] | undefined;
  'nextPageToken'?: (string) | undefined;
  'notKept'?: (_synod_v1_NotKept | null) | undefined;
}

export interface ListJobsResponse__Output {
  'jobs': (_synod_v1_Job__Output)[];
  'nextPageToken': (string);
  'notKept': (_synod_v1_NotKept__Output | null);
}
