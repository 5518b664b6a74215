// Original file: synod/v1/job.proto

import type { CleanUpState as _synod_v1_CleanUpState, CleanUpState__Output as _synod_v1_CleanUpState__Output } from '../../synod/v1/CleanUpState.js';
import type { JournalError as _synod_v1_JournalError, JournalError__Output as _synod_v1_JournalError__Output } from '../../synod/v1/JournalError.js';
import type { StoppedHandler as _synod_v1_StoppedHandler, StoppedHandler__Output as _synod_v1_StoppedHandler__Output } from '../../synod/v1/StoppedHandler.js';
import type { Long } from '@grpc/proto-loader';

export interface CleanUp {
  'state'?: (_synod_v1_CleanUpState) | undefined;
  'deadlineMs'?: (number | string | Long) | undefined;
  'failure'?: (_synod_v1_JournalError | null) | undefined;
  'awaitsCalledJobs'?: (boolean) | undefined;
  'heldSinceMs'?: (number | string | Long) | undefined;
  'overtook'?: (_synod_v1_StoppedHandler | null) | undefined;
  '_awaitsCalledJobs'?: "awaitsCalledJobs" | undefined;
  '_heldSinceMs'?: "heldSinceMs" | undefined;
}

export interface CleanUp__Output {
  'state': (_synod_v1_CleanUpState__Output);
  'deadlineMs': (string);
  'failure': (_synod_v1_JournalError__Output | null);
  'awaitsCalledJobs'?: (boolean);
  'heldSinceMs'?: (string);
  'overtook': (_synod_v1_StoppedHandler__Output | null);
  '_awaitsCalledJobs'?: "awaitsCalledJobs";
  '_heldSinceMs'?: "heldSinceMs";
}
