// Original file: synod/v1/workflow_views.proto

import type { StuckJob as _synod_v1_StuckJob, StuckJob__Output as _synod_v1_StuckJob__Output } from '../../synod/v1/StuckJob.js';

export interface ListStuckJobsResponse {
  'jobs'?: readonly (_synod_v1_StuckJob)[] | undefined;
  'incomplete'?: (boolean) | undefined;
}

export interface ListStuckJobsResponse__Output {
  'jobs': (_synod_v1_StuckJob__Output)[];
  'incomplete': (boolean);
}
