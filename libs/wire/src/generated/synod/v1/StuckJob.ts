// Original file: synod/v1/workflow_views.proto

import type { Job as _synod_v1_Job, Job__Output as _synod_v1_Job__Output } from '../../synod/v1/Job.js';

export interface StuckJob {
  'job'?: (_synod_v1_Job | null) | undefined;
  'reason'?: (string) | undefined;
  'childJob'?: (string) | undefined;
  '_childJob'?: "childJob" | undefined;
}

export interface StuckJob__Output {
  'job': (_synod_v1_Job__Output | null);
  'reason': (string);
  'childJob'?: (string);
  '_childJob'?: "childJob";
}
