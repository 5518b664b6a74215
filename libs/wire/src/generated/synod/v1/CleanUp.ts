// Original file: synod/v1/job.proto

import type { CleanUpState as _synod_v1_CleanUpState, CleanUpState__Output as _synod_v1_CleanUpState__Output } from '../../synod/v1/CleanUpState.js';
import type { JournalError as _synod_v1_JournalError, JournalError__Output as _synod_v1_JournalError__Output } from '../../synod/v1/JournalError.js';
import type { Long } from '@grpc/proto-loader';

export interface CleanUp {
  'state'?: (_synod_v1_CleanUpState) | undefined;
  'deadlineMs'?: (number | string | Long) | undefined;
  'failure'?: (_synod_v1_JournalError | null) | undefined;
  'awaitsCalledJobs'?: (boolean) | undefined;
  '_awaitsCalledJobs'?: "awaitsCalledJobs" | undefined;
}

export interface CleanUp__Output {
  'state': (_synod_v1_CleanUpState__Output);
  'deadlineMs': (string);
  'failure': (_synod_v1_JournalError__Output | null);
  'awaitsCalledJobs'?: (boolean);
  '_awaitsCalledJobs'?: "awaitsCalledJobs";
}
