// Original file: synod/v1/secret_service.proto

import type { Long } from '@grpc/proto-loader';

export interface Secret {
  'name'?: (string) | undefined;
  'queues'?: readonly (string)[] | undefined;
  'updatedAtMs'?: (number | string | Long) | undefined;
  'updatedBy'?: (string) | undefined;
  'keyFingerprint'?: (string) | undefined;
}

export interface Secret__Output {
  'name': (string);
  'queues': (string)[];
  'updatedAtMs': (string);
  'updatedBy': (string);
  'keyFingerprint': (string);
}
