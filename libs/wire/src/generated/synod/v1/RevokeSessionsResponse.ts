// Original file: synod/v1/sso_service.proto

import type { AccessToken as _synod_v1_AccessToken, AccessToken__Output as _synod_v1_AccessToken__Output } from '../../synod/v1/AccessToken.js';

export interface RevokeSessionsResponse {
  'endedSessions'?: (number) | undefined;
  'createdTokens'?: readonly (_synod_v1_AccessToken)[] | undefined;
}

export interface RevokeSessionsResponse__Output {
  'endedSessions': (number);
  'createdTokens': (_synod_v1_AccessToken__Output)[];
}
