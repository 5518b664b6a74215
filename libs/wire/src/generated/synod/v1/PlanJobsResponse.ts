// Original file: synod/v1/job_service.proto

import type { PlannedJob as _synod_v1_PlannedJob, PlannedJob__Output as _synod_v1_PlannedJob__Output } from '../../synod/v1/PlannedJob.js';

export interface PlanJobsResponse {
  'jobs'?: readonly (_synod_v1_PlannedJob)[] | undefined;
}

export interface PlanJobsResponse__Output {
  'jobs': (_synod_v1_PlannedJob__Output)[];
}
