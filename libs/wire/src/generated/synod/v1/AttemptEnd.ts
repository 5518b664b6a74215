// Original file: synod/v1/agent_service.proto

import type { AttemptState as _synod_v1_AttemptState, AttemptState__Output as _synod_v1_AttemptState__Output } from '../../synod/v1/AttemptState.js';
import type { RetryAdvice as _synod_v1_RetryAdvice, RetryAdvice__Output as _synod_v1_RetryAdvice__Output } from '../../synod/v1/RetryAdvice.js';
import type { Restart as _synod_v1_Restart, Restart__Output as _synod_v1_Restart__Output } from '../../synod/v1/Restart.js';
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
  '_exitCode'?: "exitCode" | undefined;
  '_snoozeMs'?: "snoozeMs" | undefined;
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
  '_exitCode'?: "exitCode";
  '_snoozeMs'?: "snoozeMs";
}
