// Original file: synod/v1/value_service.proto

import type { Long } from '@grpc/proto-loader';

export interface UploadAttemptValueResponse {
  'sha256'?: (string) | undefined;
  'sizeBytes'?: (number | string | Long) | undefined;
  'isBatch'?: (boolean) | undefined;
}

export interface UploadAttemptValueResponse__Output {
  'sha256': (string);
  'sizeBytes': (string);
  'isBatch': (boolean);
}
