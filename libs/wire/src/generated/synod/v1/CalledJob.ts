// Original file: synod/v1/job.proto

import type { JobState as _synod_v1_JobState, JobState__Output as _synod_v1_JobState__Output } from '../../synod/v1/JobState.js';
import type { JournalError as _synod_v1_JournalError, JournalError__Output as _synod_v1_JournalError__Output } from '../../synod/v1/JournalError.js';
import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';

export interface CalledJob {
  'jobId'?: (string) | undefined;
  'state'?: (_synod_v1_JobState) | undefined;
  'result'?: (Buffer | Uint8Array | string) | undefined;
  'error'?: (_synod_v1_JournalError | null) | undefined;
  'fingerprint'?: (string) | undefined;
  'resultRef'?: (_synod_v1_ValueRef | null) | undefined;
  '_fingerprint'?: "fingerprint" | undefined;
}

export interface CalledJob__Output {
  'jobId': (string);
  'state': (_synod_v1_JobState__Output);
  'result': (Buffer);
  'error': (_synod_v1_JournalError__Output | null);
  'fingerprint'?: (string);
  'resultRef': (_synod_v1_ValueRef__Output | null);
  '_fingerprint'?: "fingerprint";
}
