// Original file: synod/v1/workflow_views.proto

import type { PartState as _synod_v1_PartState, PartState__Output as _synod_v1_PartState__Output } from '../../synod/v1/PartState.js';

export interface GetStepNeedsRequest {
  'jobId'?: (string) | undefined;
  'step'?: (string) | undefined;
  'namedStates'?: readonly (_synod_v1_PartState)[] | undefined;
}

export interface GetStepNeedsRequest__Output {
  'jobId': (string);
  'step': (string);
  'namedStates': (_synod_v1_PartState__Output)[];
}
