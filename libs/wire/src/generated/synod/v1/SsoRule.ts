// Original file: synod/v1/sso_service.proto

import type { TokenRole as _synod_v1_TokenRole, TokenRole__Output as _synod_v1_TokenRole__Output } from '../../synod/v1/TokenRole.js';
import type { Long } from '@grpc/proto-loader';

export interface SsoRule {
  'claims'?: ({[key: string]: string}) | undefined;
  'role'?: (_synod_v1_TokenRole) | undefined;
  'queues'?: readonly (string)[] | undefined;
  'allQueues'?: (boolean) | undefined;
  'ttlMs'?: (number | string | Long) | undefined;
}

export interface SsoRule__Output {
  'claims': ({[key: string]: string});
  'role': (_synod_v1_TokenRole__Output);
  'queues': (string)[];
  'allQueues': (boolean);
  'ttlMs': (string);
}
