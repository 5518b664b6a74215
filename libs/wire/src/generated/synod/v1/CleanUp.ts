// Original file: synod/v1/job.proto

import type { CleanUpState as _synod_v1_CleanUpState, CleanUpState__Output as _synod_v1_CleanUpState__Output } from '../../synod/v1/CleanUpState.js';
import type { Long } from '@grpc/proto-loader';

export interface CleanUp {
  'state'?: (_synod_v1_CleanUpState) | undefined;
  'deadlineMs'?: (number | string | Long) | undefined;
}

export interface CleanUp__Output {
  'state': (_synod_v1_CleanUpState__Output);
  'deadlineMs': (string);
}
