// Original file: synod/v1/cluster_service.proto

import type { Long } from '@grpc/proto-loader';

export interface ReleaseClusterResponse {
  'wasHeld'?: (boolean) | undefined;
  'failedJobs'?: (number | string | Long) | undefined;
  'schedules'?: (number | string | Long) | undefined;
  'readyJobs'?: (number | string | Long) | undefined;
  'backupMs'?: (number | string | Long) | undefined;
  'notBeforeMs'?: (number | string | Long) | undefined;
  'beforeSlot'?: (number | string | Long) | undefined;
}

export interface ReleaseClusterResponse__Output {
  'wasHeld': (boolean);
  'failedJobs': (string);
  'schedules': (string);
  'readyJobs': (string);
  'backupMs': (string);
  'notBeforeMs': (string);
  'beforeSlot': (string);
}
