// Original file: synod/v1/agent_service.proto

import type { Long } from '@grpc/proto-loader';

export interface Receive {
  'topics'?: readonly (string)[] | undefined;
  'max'?: (number) | undefined;
  'timeoutMs'?: (number | string | Long) | undefined;
  '_timeoutMs'?: "timeoutMs" | undefined;
}

export interface Receive__Output {
  'topics': (string)[];
  'max': (number);
  'timeoutMs'?: (string);
  '_timeoutMs'?: "timeoutMs";
}
