// Original file: synod/v1/schedule_service.proto

import type { FiringDecision as _synod_v1_FiringDecision, FiringDecision__Output as _synod_v1_FiringDecision__Output } from '../../synod/v1/FiringDecision.js';
import type { JobState as _synod_v1_JobState, JobState__Output as _synod_v1_JobState__Output } from '../../synod/v1/JobState.js';

export interface PastTime {
  'decision'?: (_synod_v1_FiringDecision | null) | undefined;
  'jobState'?: (_synod_v1_JobState) | undefined;
  'allowedFailures'?: (number) | undefined;
  'turn'?: (string) | undefined;
  '_allowedFailures'?: "allowedFailures" | undefined;
  '_turn'?: "turn" | undefined;
}

export interface PastTime__Output {
  'decision': (_synod_v1_FiringDecision__Output | null);
  'jobState': (_synod_v1_JobState__Output);
  'allowedFailures'?: (number);
  'turn'?: (string);
  '_allowedFailures'?: "allowedFailures";
  '_turn'?: "turn";
}
