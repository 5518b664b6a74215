// Original file: synod/v1/sso_service.proto

import type { NewSession as _synod_v1_NewSession, NewSession__Output as _synod_v1_NewSession__Output } from '../../synod/v1/NewSession.js';

export interface FinishSignInResponse {
  'session'?: (_synod_v1_NewSession | null) | undefined;
  'slowDown'?: (boolean) | undefined;
  'problem'?: (string) | undefined;
}

export interface FinishSignInResponse__Output {
  'session': (_synod_v1_NewSession__Output | null);
  'slowDown': (boolean);
  'problem': (string);
}
