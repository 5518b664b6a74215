// Original file: synod/v1/access_service.proto

import type { AccessMode as _synod_v1_AccessMode, AccessMode__Output as _synod_v1_AccessMode__Output } from '../../synod/v1/AccessMode.js';
import type { AccessToken as _synod_v1_AccessToken, AccessToken__Output as _synod_v1_AccessToken__Output } from '../../synod/v1/AccessToken.js';

export interface GetCallerResponse {
  'access'?: (_synod_v1_AccessMode) | undefined;
  'principal'?: (string) | undefined;
  'token'?: (_synod_v1_AccessToken | null) | undefined;
  'methods'?: readonly (string)[] | undefined;
}

export interface GetCallerResponse__Output {
  'access': (_synod_v1_AccessMode__Output);
  'principal': (string);
  'token': (_synod_v1_AccessToken__Output | null);
  'methods': (string)[];
}
