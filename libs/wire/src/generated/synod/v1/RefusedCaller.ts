// Original file: synod/v1/access_service.proto

import type { Long } from '@grpc/proto-loader';

export interface RefusedCaller {
  'principal'?: (string) | undefined;
  'address'?: (string) | undefined;
  'reason'?: (string) | undefined;
  'method'?: (string) | undefined;
  'lastAtMs'?: (number | string | Long) | undefined;
  'calls'?: (number | string | Long) | undefined;
  'coordinatorId'?: (string) | undefined;
}

export interface RefusedCaller__Output {
  'principal': (string);
  'address': (string);
  'reason': (string);
  'method': (string);
  'lastAtMs': (string);
  'calls': (string);
  'coordinatorId': (string);
}
