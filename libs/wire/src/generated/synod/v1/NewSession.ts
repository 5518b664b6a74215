// Original file: synod/v1/sso_service.proto

import type { Long } from '@grpc/proto-loader';

export interface NewSession {
  'token'?: (string) | undefined;
  'id'?: (string) | undefined;
  'ttlMs'?: (number | string | Long) | undefined;
}

export interface NewSession__Output {
  'token': (string);
  'id': (string);
  'ttlMs': (string);
}
