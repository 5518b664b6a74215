// Original file: synod/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface PollPolicy {
  'everyMs'?: (number | string | Long) | undefined;
  'timeoutMs'?: (number | string | Long) | undefined;
  'notYet'?: readonly (number)[] | undefined;
  '_everyMs'?: "everyMs" | undefined;
  '_timeoutMs'?: "timeoutMs" | undefined;
}

export interface PollPolicy__Output {
  'everyMs'?: (string);
  'timeoutMs'?: (string);
  'notYet': (number)[];
  '_everyMs'?: "everyMs";
  '_timeoutMs'?: "timeoutMs";
}
