// Original file: synod/v1/schedule_service.proto

import type { JobState as _synod_v1_JobState, JobState__Output as _synod_v1_JobState__Output } from '../../synod/v1/JobState.js';

export interface DependentRun {
  'jobId'?: (string) | undefined;
  'scheduleId'?: (string) | undefined;
  'date'?: (string) | undefined;
  'state'?: (_synod_v1_JobState) | undefined;
  'step'?: (string) | undefined;
  'usedDate'?: (string) | undefined;
}

export interface DependentRun__Output {
  'jobId': (string);
  'scheduleId': (string);
  'date': (string);
  'state': (_synod_v1_JobState__Output);
  'step': (string);
  'usedDate': (string);
}
