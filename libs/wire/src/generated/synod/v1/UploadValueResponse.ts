// Original file: synod/v1/value_service.proto

import type { Long } from '@grpc/proto-loader';

export interface UploadValueResponse {
  'sha256'?: (string) | undefined;
  'sizeBytes'?: (number | string | Long) | undefined;
}

export interface UploadValueResponse__Output {
  'sha256': (string);
  'sizeBytes': (string);
}
