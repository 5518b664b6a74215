// Original file: synod/v1/value_service.proto

import type { Long } from '@grpc/proto-loader';

export interface UploadValueRequest {
  'sizeBytes'?: (number | string | Long) | undefined;
  'data'?: (Buffer | Uint8Array | string) | undefined;
}

export interface UploadValueRequest__Output {
  'sizeBytes': (string);
  'data': (Buffer);
}
