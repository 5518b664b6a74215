// Original file: synod/v1/job.proto

import type { AttemptState as _synod_v1_AttemptState, AttemptState__Output as _synod_v1_AttemptState__Output } from '../../synod/v1/AttemptState.js';
import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';
import type { Output as _synod_v1_Output, Output__Output as _synod_v1_Output__Output } from '../../synod/v1/Output.js';
import type { AttemptPod as _synod_v1_AttemptPod, AttemptPod__Output as _synod_v1_AttemptPod__Output } from '../../synod/v1/AttemptPod.js';
import type { Long } from '@grpc/proto-loader';

export interface Attempt {
  'attempt'?: (number) | undefined;
  'fencingToken'?: (number | string | Long) | undefined;
  'workerId'?: (string) | undefined;
  'workerIncarnation'?: (number | string | Long) | undefined;
  'state'?: (_synod_v1_AttemptState) | undefined;
  'assignedAtMs'?: (number | string | Long) | undefined;
  'startedAtMs'?: (number | string | Long) | undefined;
  'finishedAtMs'?: (number | string | Long) | undefined;
  'exitCode'?: (number) | undefined;
  'signal'?: (string) | undefined;
  'message'?: (string) | undefined;
  'result'?: (Buffer | Uint8Array | string) | undefined;
  'stdoutTail'?: (Buffer | Uint8Array | string) | undefined;
  'stderrTail'?: (Buffer | Uint8Array | string) | undefined;
  'errorType'?: (string) | undefined;
  'imageDigest'?: (string) | undefined;
  'snoozeMs'?: (number | string | Long) | undefined;
  'resultRef'?: (_synod_v1_ValueRef | null) | undefined;
  'outputs'?: readonly (_synod_v1_Output)[] | undefined;
  'progressValue'?: (string) | undefined;
  'pod'?: (_synod_v1_AttemptPod | null) | undefined;
  'outputCleared'?: (boolean) | undefined;
  'resultMasked'?: (boolean) | undefined;
  '_startedAtMs'?: "startedAtMs" | undefined;
  '_finishedAtMs'?: "finishedAtMs" | undefined;
  '_exitCode'?: "exitCode" | undefined;
  '_snoozeMs'?: "snoozeMs" | undefined;
  '_progressValue'?: "progressValue" | undefined;
  '_outputCleared'?: "outputCleared" | undefined;
  '_resultMasked'?: "resultMasked" | undefined;
}

export interface Attempt__Output {
  'attempt': (number);
  'fencingToken': (string);
  'workerId': (string);
  'workerIncarnation': (string);
  'state': (_synod_v1_AttemptState__Output);
  'assignedAtMs': (string);
  'startedAtMs'?: (string);
  'finishedAtMs'?: (string);
  'exitCode'?: (number);
  'signal': (string);
  'message': (string);
  'result': (Buffer);
  'stdoutTail': (Buffer);
  'stderrTail': (Buffer);
  'errorType': (string);
  'imageDigest': (string);
  'snoozeMs'?: (string);
  'resultRef': (_synod_v1_ValueRef__Output | null);
  'outputs': (_synod_v1_Output__Output)[];
  'progressValue'?: (string);
  'pod': (_synod_v1_AttemptPod__Output | null);
  'outputCleared'?: (boolean);
  'resultMasked'?: (boolean);
  '_startedAtMs'?: "startedAtMs";
  '_finishedAtMs'?: "finishedAtMs";
  '_exitCode'?: "exitCode";
  '_snoozeMs'?: "snoozeMs";
  '_progressValue'?: "progressValue";
  '_outputCleared'?: "outputCleared";
  '_resultMasked'?: "resultMasked";
}
