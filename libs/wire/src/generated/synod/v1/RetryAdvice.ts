// Original file: synod/v1/agent_service.proto

import type { RetryPolicy as _synod_v1_RetryPolicy, RetryPolicy__Output as _synod_v1_RetryPolicy__Output } from '../../synod/v1/RetryPolicy.js';
import type { Long } from '@grpc/proto-loader';

export interface RetryAdvice {
  'isFinal'?: (boolean) | undefined;
  'isRequested'?: (boolean) | undefined;
  'delayMs'?: (number | string | Long) | undefined;
  'defaultPolicy'?: (_synod_v1_RetryPolicy | null) | undefined;
  '_delayMs'?: "delayMs" | undefined;
}

export interface RetryAdvice__Output {
  'isFinal': (boolean);
  'isRequested': (boolean);
  'delayMs'?: (string);
  'defaultPolicy': (_synod_v1_RetryPolicy__Output | null);
  '_delayMs'?: "delayMs";
}
