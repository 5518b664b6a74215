// Original file: synod/v1/cluster_service.proto

import type { Long } from '@grpc/proto-loader';

export interface ResetTimeResponse {
  'previousTimeMs'?: (number | string | Long) | undefined;
  'timeMs'?: (number | string | Long) | undefined;
  'schedules'?: (number | string | Long) | undefined;
}

export interface ResetTimeResponse__Output {
  'previousTimeMs': (string);
  'timeMs': (string);
  'schedules': (string);
}
