// Original file: synod/v1/cluster_service.proto

import type { Long } from '@grpc/proto-loader';

export interface ValueStoreStatus {
  'location'?: (string) | undefined;
  'available'?: (boolean) | undefined;
  'values'?: (number | string | Long) | undefined;
  'usedBytes'?: (number | string | Long) | undefined;
  'unusedBytes'?: (number | string | Long) | undefined;
  'budgetBytes'?: (number | string | Long) | undefined;
  'keepForMs'?: (number | string | Long) | undefined;
  'warnings'?: readonly (string)[] | undefined;
}

export interface ValueStoreStatus__Output {
  'location': (string);
  'available': (boolean);
  'values': (string);
  'usedBytes': (string);
  'unusedBytes': (string);
  'budgetBytes': (string);
  'keepForMs': (string);
  'warnings': (string)[];
}
