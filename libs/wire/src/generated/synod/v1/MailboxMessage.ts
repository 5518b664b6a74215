// Original file: synod/v1/job.proto

import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';
import type { Long } from '@grpc/proto-loader';

export interface MailboxMessage {
  'topic'?: (string) | undefined;
  'data'?: (string) | undefined;
  'sentAtMs'?: (number | string | Long) | undefined;
  'dataRef'?: (_synod_v1_ValueRef | null) | undefined;
}

export interface MailboxMessage__Output {
  'topic': (string);
  'data': (string);
  'sentAtMs': (string);
  'dataRef': (_synod_v1_ValueRef__Output | null);
}
