// Original file: synod/v1/job_service.proto

import type { PlacementPolicy as _synod_v1_PlacementPolicy, PlacementPolicy__Output as _synod_v1_PlacementPolicy__Output } from '../../synod/v1/PlacementPolicy.js';
import type { WorkerScore as _synod_v1_WorkerScore, WorkerScore__Output as _synod_v1_WorkerScore__Output } from '../../synod/v1/WorkerScore.js';

export interface WorkerChoice {
  'policy'?: (_synod_v1_PlacementPolicy) | undefined;
  'candidates'?: (number) | undefined;
  'scores'?: readonly (_synod_v1_WorkerScore)[] | undefined;
}

export interface WorkerChoice__Output {
  'policy': (_synod_v1_PlacementPolicy__Output);
  'candidates': (number);
  'scores': (_synod_v1_WorkerScore__Output)[];
}
