// Original file: synod/v1/access_service.proto

import type { TokenRole as _synod_v1_TokenRole, TokenRole__Output as _synod_v1_TokenRole__Output } from '../../synod/v1/TokenRole.js';
import type { TokenState as _synod_v1_TokenState, TokenState__Output as _synod_v1_TokenState__Output } from '../../synod/v1/TokenState.js';
import type { Long } from '@grpc/proto-loader';

export interface AccessToken {
  'id'?: (string) | undefined;
  'name'?: (string) | undefined;
  'role'?: (_synod_v1_TokenRole) | undefined;
  'queues'?: readonly (string)[] | undefined;
  'state'?: (_synod_v1_TokenState) | undefined;
  'createdAtMs'?: (number | string | Long) | undefined;
  'createdBy'?: (string) | undefined;
  'expiresAtMs'?: (number | string | Long) | undefined;
  'provider'?: (string) | undefined;
  'subject'?: (string) | undefined;
  '_expiresAtMs'?: "expiresAtMs" | undefined;
  '_provider'?: "provider" | undefined;
  '_subject'?: "subject" | undefined;
}

export interface AccessToken__Output {
  'id': (string);
  'name': (string);
  'role': (_synod_v1_TokenRole__Output);
  'queues': (string)[];
  'state': (_synod_v1_TokenState__Output);
  'createdAtMs': (string);
  'createdBy': (string);
  'expiresAtMs'?: (string);
  'provider'?: (string);
  'subject'?: (string);
  '_expiresAtMs'?: "expiresAtMs";
  '_provider'?: "provider";
  '_subject'?: "subject";
}
