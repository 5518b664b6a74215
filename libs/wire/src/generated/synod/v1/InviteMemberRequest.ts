// Original file: synod/v1/cluster_service.proto

import type { Long } from '@grpc/proto-loader';

export interface InviteMemberRequest {
  'ttlMs'?: (number | string | Long) | undefined;
  'role'?: (string) | undefined;
  'uses'?: (number) | undefined;
  'name'?: (string) | undefined;
}

export interface InviteMemberRequest__Output {
  'ttlMs': (string);
  'role': (string);
  'uses': (number);
  'name': (string);
}
