// Original file: synod/v1/bundle_service.proto

import type { Long } from '@grpc/proto-loader';

export interface UploadBundleResponse {
  'sha256'?: (string) | undefined;
  'sizeBytes'?: (number) | undefined;
  'keptUntilMs'?: (number | string | Long) | undefined;
}

export interface UploadBundleResponse__Output {
  'sha256': (string);
  'sizeBytes': (number);
  'keptUntilMs': (string);
}
