// Original file: synod/v1/agent_service.proto

import type { Long } from '@grpc/proto-loader';

export interface SignalWait {
  'timeoutMs'?: (number | string | Long) | undefined;
  'prompt'?: (string) | undefined;
}

export interface SignalWait__Output {
  'timeoutMs': (string);
  'prompt': (string);
}
