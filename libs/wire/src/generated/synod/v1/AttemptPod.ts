// Original file: synod/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface AttemptPod {
  'name'?: (string) | undefined;
  'startByMs'?: (number | string | Long) | undefined;
  'status'?: (string) | undefined;
}

export interface AttemptPod__Output {
  'name': (string);
  'startByMs': (string);
  'status': (string);
}
