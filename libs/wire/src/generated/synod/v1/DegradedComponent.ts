// Original file: synod/v1/cluster_service.proto

import type { Long } from '@grpc/proto-loader';

export interface DegradedComponent {
  'component'?: (string) | undefined;
  'sinceMs'?: (number | string | Long) | undefined;
  'failures'?: (number | string | Long) | undefined;
  'reason'?: (string) | undefined;
  'needsRestart'?: (boolean) | undefined;
}

export interface DegradedComponent__Output {
  'component': (string);
  'sinceMs': (string);
  'failures': (string);
  'reason': (string);
  'needsRestart': (boolean);
}
