// Original file: synod/v1/sso_service.proto


export interface ExchangeTokenRequest {
  'identityToken'?: (string) | undefined;
  'renew'?: (string) | undefined;
}

export interface ExchangeTokenRequest__Output {
  'identityToken': (string);
  'renew': (string);
}
