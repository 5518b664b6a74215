// Original file: synod/v1/value_service.proto

import type { Long } from '@grpc/proto-loader';

export interface AdoptValueStoreResponse {
  'location'?: (string) | undefined;
  'objects'?: (number | string | Long) | undefined;
  'keepForMs'?: (number | string | Long) | undefined;
}

export interface AdoptValueStoreResponse__Output {
  'location': (string);
  'objects': (string);
  'keepForMs': (string);
}
