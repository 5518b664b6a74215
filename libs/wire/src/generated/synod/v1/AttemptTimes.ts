// Original file: synod/v1/workflow_views.proto

import type { AttemptState as _synod_v1_AttemptState, AttemptState__Output as _synod_v1_AttemptState__Output } from '../../synod/v1/AttemptState.js';
import type { Long } from '@grpc/proto-loader';

export interface AttemptTimes {
  'attempt'?: (number) | undefined;
  'state'?: (_synod_v1_AttemptState) | undefined;
  'startedAtMs'?: (number | string | Long) | undefined;
  'finishedAtMs'?: (number | string | Long) | undefined;
  '_attempt'?: "attempt" | undefined;
  '_finishedAtMs'?: "finishedAtMs" | undefined;
}

export interface AttemptTimes__Output {
  'attempt'?: (number);
  'state': (_synod_v1_AttemptState__Output);
  'startedAtMs': (string);
  'finishedAtMs'?: (string);
  '_attempt'?: "attempt";
  '_finishedAtMs'?: "finishedAtMs";
}
