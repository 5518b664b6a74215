// Original file: synod/v1/job_service.proto

import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from '../../synod/v1/JobSpec.js';

export interface PlanJobsRequest {
  'specs'?: readonly (_synod_v1_JobSpec)[] | undefined;
}

export interface PlanJobsRequest__Output {
  'specs': (_synod_v1_JobSpec__Output)[];
}
