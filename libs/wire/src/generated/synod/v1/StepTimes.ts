// Original file: synod/v1/workflow_views.proto

import type { PartState as _synod_v1_PartState, PartState__Output as _synod_v1_PartState__Output } from '../../synod/v1/PartState.js';
import type { AttemptTimes as _synod_v1_AttemptTimes, AttemptTimes__Output as _synod_v1_AttemptTimes__Output } from '../../synod/v1/AttemptTimes.js';
import type { Long } from '@grpc/proto-loader';

export interface StepTimes {
  'name'?: (string) | undefined;
  'state'?: (_synod_v1_PartState) | undefined;
  'readyAtMs'?: (number | string | Long) | undefined;
  'finishedAtMs'?: (number | string | Long) | undefined;
  'attempts'?: readonly (_synod_v1_AttemptTimes)[] | undefined;
  '_readyAtMs'?: "readyAtMs" | undefined;
  '_finishedAtMs'?: "finishedAtMs" | undefined;
}

export interface StepTimes__Output {
  'name': (string);
  'state': (_synod_v1_PartState__Output);
  'readyAtMs'?: (string);
  'finishedAtMs'?: (string);
  'attempts': (_synod_v1_AttemptTimes__Output)[];
  '_readyAtMs'?: "readyAtMs";
  '_finishedAtMs'?: "finishedAtMs";
}
