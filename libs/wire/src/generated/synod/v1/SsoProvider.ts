// Original file: synod/v1/sso_service.proto

import type { SsoRule as _synod_v1_SsoRule, SsoRule__Output as _synod_v1_SsoRule__Output } from '../../synod/v1/SsoRule.js';
import type { SsoUsers as _synod_v1_SsoUsers, SsoUsers__Output as _synod_v1_SsoUsers__Output } from '../../synod/v1/SsoUsers.js';

export interface SsoProvider {
  'name'?: (string) | undefined;
  'issuer'?: (string) | undefined;
  'audience'?: (string) | undefined;
  'rules'?: readonly (_synod_v1_SsoRule)[] | undefined;
  'clientSecret'?: (string) | undefined;
  'scopes'?: readonly (string)[] | undefined;
  'ca'?: (string) | undefined;
  'jwksUri'?: (string) | undefined;
  'jwks'?: (string) | undefined;
  'inCluster'?: (boolean) | undefined;
  'for'?: (_synod_v1_SsoUsers) | undefined;
}

export interface SsoProvider__Output {
  'name': (string);
  'issuer': (string);
  'audience': (string);
  'rules': (_synod_v1_SsoRule__Output)[];
  'clientSecret': (string);
  'scopes': (string)[];
  'ca': (string);
  'jwksUri': (string);
  'jwks': (string);
  'inCluster': (boolean);
  'for': (_synod_v1_SsoUsers__Output);
}
