// Original file: synod/v1/access_service.proto

import type { AccessToken as _synod_v1_AccessToken, AccessToken__Output as _synod_v1_AccessToken__Output } from '../../synod/v1/AccessToken.js';

export interface ListTokensResponse {
  'tokens'?: readonly (_synod_v1_AccessToken)[] | undefined;
  'nextPageToken'?: (string) | undefined;
}

export interface ListTokensResponse__Output {
  'tokens': (_synod_v1_AccessToken__Output)[];
  'nextPageToken': (string);
}
