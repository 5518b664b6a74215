// Original file: synod/v1/access_service.proto

import type { TokenRole as _synod_v1_TokenRole, TokenRole__Output as _synod_v1_TokenRole__Output } from '../../synod/v1/TokenRole.js';
import type { Long } from '@grpc/proto-loader';

export interface CreateTokenRequest {
  'role'?: (_synod_v1_TokenRole) | undefined;
  'name'?: (string) | undefined;
  'queues'?: readonly (string)[] | undefined;
  'ttlMs'?: (number | string | Long) | undefined;
}

export interface CreateTokenRequest__Output {
  'role': (_synod_v1_TokenRole__Output);
  'name': (string);
  'queues': (string)[];
  'ttlMs': (string);
}
