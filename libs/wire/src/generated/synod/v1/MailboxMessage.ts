// Original file: synod/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface MailboxMessage {
  'topic'?: (string) | undefined;
  'data'?: (string) | undefined;
  'sentAtMs'?: (number | string | Long) | undefined;
}

export interface MailboxMessage__Output {
  'topic': (string);
  'data': (string);
  'sentAtMs': (string);
}
