// Original file: synod/v1/agent_service.proto

import type { JournalError as _synod_v1_JournalError, JournalError__Output as _synod_v1_JournalError__Output } from '../../synod/v1/JournalError.js';
import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';
import type { Long } from '@grpc/proto-loader';

export interface StepOutcome {
  'durationMs'?: (number | string | Long) | undefined;
  'value'?: (string) | undefined;
  'error'?: (_synod_v1_JournalError | null) | undefined;
  'isCaught'?: (boolean) | undefined;
  'tries'?: (number) | undefined;
  'retryInMs'?: (number | string | Long) | undefined;
  'valueRef'?: (_synod_v1_ValueRef | null) | undefined;
  'beforeStart'?: (boolean) | undefined;
  '_retryInMs'?: "retryInMs" | undefined;
  '_beforeStart'?: "beforeStart" | undefined;
}

export interface StepOutcome__Output {
  'durationMs': (string);
  'value': (string);
  'error': (_synod_v1_JournalError__Output | null);
  'isCaught': (boolean);
  'tries': (number);
  'retryInMs'?: (string);
  'valueRef': (_synod_v1_ValueRef__Output | null);
  'beforeStart'?: (boolean);
  '_retryInMs'?: "retryInMs";
  '_beforeStart'?: "beforeStart";
}
