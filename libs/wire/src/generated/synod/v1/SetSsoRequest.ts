// Original file: synod/v1/sso_service.proto

import type { SsoProvider as _synod_v1_SsoProvider, SsoProvider__Output as _synod_v1_SsoProvider__Output } from '../../synod/v1/SsoProvider.js';

export interface SetSsoRequest {
  'providers'?: readonly (_synod_v1_SsoProvider)[] | undefined;
  'disable'?: (boolean) | undefined;
}

export interface SetSsoRequest__Output {
  'providers': (_synod_v1_SsoProvider__Output)[];
  'disable': (boolean);
}
