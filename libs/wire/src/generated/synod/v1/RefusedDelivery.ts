// Original file: synod/v1/schedule_service.proto

import type { Long } from '@grpc/proto-loader';

export interface RefusedDelivery {
  'refusalId'?: (string) | undefined;
  'atMs'?: (number | string | Long) | undefined;
  'code'?: (string) | undefined;
  'status'?: (number) | undefined;
  'deliveryId'?: (string) | undefined;
  'event'?: (string) | undefined;
  'sizeBytes'?: (number | string | Long) | undefined;
}

export interface RefusedDelivery__Output {
  'refusalId': (string);
  'atMs': (string);
  'code': (string);
  'status': (number);
  'deliveryId': (string);
  'event': (string);
  'sizeBytes': (string);
}
