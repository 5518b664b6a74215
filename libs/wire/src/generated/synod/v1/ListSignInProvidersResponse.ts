// Original file: synod/v1/sso_service.proto

import type { SignInProvider as _synod_v1_SignInProvider, SignInProvider__Output as _synod_v1_SignInProvider__Output } from '../../synod/v1/SignInProvider.js';

export interface ListSignInProvidersResponse {
  'providers'?: readonly (_synod_v1_SignInProvider)[] | undefined;
}

export interface ListSignInProvidersResponse__Output {
  'providers': (_synod_v1_SignInProvider__Output)[];
}
