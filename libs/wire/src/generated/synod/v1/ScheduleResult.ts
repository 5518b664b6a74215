// Original file: synod/v1/schedule_service.proto

import type { JobState as _synod_v1_JobState, JobState__Output as _synod_v1_JobState__Output } from '../../synod/v1/JobState.js';
import type { Long } from '@grpc/proto-loader';

export interface ScheduleResult {
  'jobId'?: (string) | undefined;
  'state'?: (_synod_v1_JobState) | undefined;
  'finishedAtMs'?: (number | string | Long) | undefined;
  'allowedFailures'?: (number) | undefined;
  'expectedError'?: (boolean) | undefined;
  '_allowedFailures'?: "allowedFailures" | undefined;
  '_expectedError'?: "expectedError" | undefined;
}

export interface ScheduleResult__Output {
  'jobId': (string);
  'state': (_synod_v1_JobState__Output);
  'finishedAtMs': (string);
  'allowedFailures'?: (number);
  'expectedError'?: (boolean);
  '_allowedFailures'?: "allowedFailures";
  '_expectedError'?: "expectedError";
}
