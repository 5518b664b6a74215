// Original file: synod/v1/schedule_service.proto

import type { Long } from '@grpc/proto-loader';

export interface UnverifiedDeliveries {
  'code'?: (string) | undefined;
  'count'?: (number | string | Long) | undefined;
  'lastAtMs'?: (number | string | Long) | undefined;
}

export interface UnverifiedDeliveries__Output {
  'code': (string);
  'count': (string);
  'lastAtMs': (string);
}
