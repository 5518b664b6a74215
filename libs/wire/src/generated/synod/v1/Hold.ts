// Original file: synod/v1/cluster_service.proto

import type { Long } from '@grpc/proto-loader';

export interface Hold {
  'backupMs'?: (number | string | Long) | undefined;
  'notBeforeMs'?: (number | string | Long) | undefined;
  'beforeSlot'?: (number | string | Long) | undefined;
}

export interface Hold__Output {
  'backupMs': (string);
  'notBeforeMs': (string);
  'beforeSlot': (string);
}
