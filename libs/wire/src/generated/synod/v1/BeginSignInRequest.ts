// Original file: synod/v1/sso_service.proto


export interface BeginSignInRequest {
  'provider'?: (string) | undefined;
  'redirectUri'?: (string) | undefined;
}

export interface BeginSignInRequest__Output {
  'provider': (string);
  'redirectUri': (string);
}
