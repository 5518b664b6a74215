// Original file: synod/v1/agent_service.proto

import type { AttemptState as _synod_v1_AttemptState, AttemptState__Output as _synod_v1_AttemptState__Output } from '../../synod/v1/AttemptState.js';
import type { RetryAdvice as _synod_v1_RetryAdvice, RetryAdvice__Output as _synod_v1_RetryAdvice__Output } from '../../synod/v1/RetryAdvice.js';
import type { Restart as _synod_v1_Restart, Restart__Output as _synod_v1_Restart__Output } from '../../synod/v1/Restart.js';
import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';
import type { Output as _synod_v1_Output, Output__Output as _synod_v1_Output__Output } from '../../synod/v1/Output.js';
import type { Long } from '@grpc/proto-loader';

export interface AttemptEnd {
  'outcome'?: (_synod_v1_AttemptState) | undefined;
  'exitCode'?: (number) | undefined;
  'signal'?: (string) | undefined;
  'message'?: (string) | undefined;
  'result'?: (Buffer | Uint8Array | string) | undefined;
  'stdoutTail'?: (Buffer | Uint8Array | string) | undefined;
  'stderrTail'?: (Buffer | Uint8Array | string) | undefined;
  'errorType'?: (string) | undefined;
  'snoozeMs'?: (number | string | Long) | undefined;
  'retryAdvice'?: (_synod_v1_RetryAdvice | null) | undefined;
  'suspendedOn'?: (string) | undefined;
  'restart'?: (_synod_v1_Restart | null) | undefined;
  'resultRef'?: (_synod_v1_ValueRef | null) | undefined;
  'outputs'?: readonly (_synod_v1_Output)[] | undefined;
  'waitsForValueStore'?: (boolean) | undefined;
  'progressValue'?: (string) | undefined;
  'resultMasked'?: (boolean) | undefined;
  'expectedError'?: (boolean) | undefined;
  '_exitCode'?: "exitCode" | undefined;
  '_snoozeMs'?: "snoozeMs" | undefined;
  '_progressValue'?: "progressValue" | undefined;
  '_resultMasked'?: "resultMasked" | undefined;
  '_expectedError'?: "expectedError" | undefined;
}

export interface AttemptEnd__Output {
  'outcome': (_synod_v1_AttemptState__Output);
  'exitCode'?: (number);
  'signal': (string);
  'message': (string);
  'result': (Buffer);
  'stdoutTail': (Buffer);
  'stderrTail': (Buffer);
  'errorType': (string);
  'snoozeMs'?: (string);
  'retryAdvice': (_synod_v1_RetryAdvice__Output | null);
  'suspendedOn': (string);
  'restart': (_synod_v1_Restart__Output | null);
  'resultRef': (_synod_v1_ValueRef__Output | null);
  'outputs': (_synod_v1_Output__Output)[];
  'waitsForValueStore': (boolean);
  'progressValue'?: (string);
  'resultMasked'?: (boolean);
  'expectedError'?: (boolean);
  '_exitCode'?: "exitCode";
  '_snoozeMs'?: "snoozeMs";
  '_progressValue'?: "progressValue";
  '_resultMasked'?: "resultMasked";
  '_expectedError'?: "expectedError";
}
