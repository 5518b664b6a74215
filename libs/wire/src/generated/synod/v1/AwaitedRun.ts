// Original file: synod/v1/job.proto

import type { JobState as _synod_v1_JobState, JobState__Output as _synod_v1_JobState__Output } from '../../synod/v1/JobState.js';

export interface AwaitedRun {
  'schedule'?: (string) | undefined;
  'date'?: (string) | undefined;
  'status'?: (string) | undefined;
  'jobId'?: (string) | undefined;
  'jobState'?: (_synod_v1_JobState) | undefined;
  'result'?: (string) | undefined;
  '_jobId'?: "jobId" | undefined;
  '_result'?: "result" | undefined;
}

export interface AwaitedRun__Output {
  'schedule': (string);
  'date': (string);
  'status': (string);
  'jobId'?: (string);
  'jobState': (_synod_v1_JobState__Output);
  'result'?: (string);
  '_jobId'?: "jobId";
  '_result'?: "result";
}
