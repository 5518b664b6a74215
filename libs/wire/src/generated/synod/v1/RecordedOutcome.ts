// Original file: synod/v1/agent_service.proto

import type { AttemptState as _synod_v1_AttemptState, AttemptState__Output as _synod_v1_AttemptState__Output } from '../../synod/v1/AttemptState.js';
import type { JobState as _synod_v1_JobState, JobState__Output as _synod_v1_JobState__Output } from '../../synod/v1/JobState.js';
import type { Long } from '@grpc/proto-loader';

export interface RecordedOutcome {
  'fencingToken'?: (number | string | Long) | undefined;
  'outcome'?: (_synod_v1_AttemptState) | undefined;
  'finalState'?: (_synod_v1_JobState) | undefined;
  'finishedAtMs'?: (number | string | Long) | undefined;
  '_finishedAtMs'?: "finishedAtMs" | undefined;
}

export interface RecordedOutcome__Output {
  'fencingToken': (string);
  'outcome': (_synod_v1_AttemptState__Output);
  'finalState': (_synod_v1_JobState__Output);
  'finishedAtMs'?: (string);
  '_finishedAtMs'?: "finishedAtMs";
}
