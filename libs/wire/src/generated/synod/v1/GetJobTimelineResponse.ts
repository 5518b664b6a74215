// Original file: synod/v1/workflow_views.proto

import type { StepTimes as _synod_v1_StepTimes, StepTimes__Output as _synod_v1_StepTimes__Output } from '../../synod/v1/StepTimes.js';

export interface GetJobTimelineResponse {
  'steps'?: readonly (_synod_v1_StepTimes)[] | undefined;
  'nextIndex'?: (number) | undefined;
  '_nextIndex'?: "nextIndex" | undefined;
}

export interface GetJobTimelineResponse__Output {
  'steps': (_synod_v1_StepTimes__Output)[];
  'nextIndex'?: (number);
  '_nextIndex'?: "nextIndex";
}
