// Original file: synod/v1/workflow_views.proto

import type { PartState as _synod_v1_PartState, PartState__Output as _synod_v1_PartState__Output } from '../../synod/v1/PartState.js';

export interface NeededSteps {
  'state'?: (_synod_v1_PartState) | undefined;
  'count'?: (number) | undefined;
  'names'?: readonly (string)[] | undefined;
}

export interface NeededSteps__Output {
  'state': (_synod_v1_PartState__Output);
  'count': (number);
  'names': (string)[];
}
