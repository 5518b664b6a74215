// Original file: synod/v1/workflow_views.proto

import type { NeededSteps as _synod_v1_NeededSteps, NeededSteps__Output as _synod_v1_NeededSteps__Output } from '../../synod/v1/NeededSteps.js';

export interface GetStepNeedsResponse {
  'groups'?: readonly (_synod_v1_NeededSteps)[] | undefined;
}

export interface GetStepNeedsResponse__Output {
  'groups': (_synod_v1_NeededSteps__Output)[];
}
