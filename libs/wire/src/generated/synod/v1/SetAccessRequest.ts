// Original file: synod/v1/access_service.proto

import type { AccessMode as _synod_v1_AccessMode, AccessMode__Output as _synod_v1_AccessMode__Output } from '../../synod/v1/AccessMode.js';

export interface SetAccessRequest {
  'access'?: (_synod_v1_AccessMode) | undefined;
}

export interface SetAccessRequest__Output {
  'access': (_synod_v1_AccessMode__Output);
}
