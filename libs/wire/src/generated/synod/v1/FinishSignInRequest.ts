// Original file: synod/v1/sso_service.proto


export interface FinishSignInRequest {
  'handle'?: (string) | undefined;
  'callbackQuery'?: (string) | undefined;
}

export interface FinishSignInRequest__Output {
  'handle': (string);
  'callbackQuery': (string);
}
