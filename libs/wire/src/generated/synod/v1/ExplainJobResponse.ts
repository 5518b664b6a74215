// Original file: synod/v1/job_service.proto

import type { JobState as _synod_v1_JobState, JobState__Output as _synod_v1_JobState__Output } from '../../synod/v1/JobState.js';
import type { Hindrance as _synod_v1_Hindrance, Hindrance__Output as _synod_v1_Hindrance__Output } from '../../synod/v1/Hindrance.js';
import type { WorkerSearch as _synod_v1_WorkerSearch, WorkerSearch__Output as _synod_v1_WorkerSearch__Output } from '../../synod/v1/WorkerSearch.js';
import type { WorkerChoice as _synod_v1_WorkerChoice, WorkerChoice__Output as _synod_v1_WorkerChoice__Output } from '../../synod/v1/WorkerChoice.js';
import type { Long } from '@grpc/proto-loader';

export interface ExplainJobResponse {
  'state'?: (_synod_v1_JobState) | undefined;
  'jobsBefore'?: (number | string | Long) | undefined;
  'summary'?: (string) | undefined;
  'hindrances'?: readonly (_synod_v1_Hindrance)[] | undefined;
  'workers'?: (_synod_v1_WorkerSearch | null) | undefined;
  'choice'?: (_synod_v1_WorkerChoice | null) | undefined;
  '_jobsBefore'?: "jobsBefore" | undefined;
}

export interface ExplainJobResponse__Output {
  'state': (_synod_v1_JobState__Output);
  'jobsBefore'?: (string);
  'summary': (string);
  'hindrances': (_synod_v1_Hindrance__Output)[];
  'workers': (_synod_v1_WorkerSearch__Output | null);
  'choice': (_synod_v1_WorkerChoice__Output | null);
  '_jobsBefore'?: "jobsBefore";
}
