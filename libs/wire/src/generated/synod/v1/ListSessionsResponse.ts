// Original file: synod/v1/sso_service.proto

import type { AccessToken as _synod_v1_AccessToken, AccessToken__Output as _synod_v1_AccessToken__Output } from '../../synod/v1/AccessToken.js';

export interface ListSessionsResponse {
  'sessions'?: readonly (_synod_v1_AccessToken)[] | undefined;
  'nextPageToken'?: (string) | undefined;
}

export interface ListSessionsResponse__Output {
  'sessions': (_synod_v1_AccessToken__Output)[];
  'nextPageToken': (string);
}
