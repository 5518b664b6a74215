// Original file: synod/v1/sso_service.proto


export interface RevokeSessionsRequest {
  'user'?: (string) | undefined;
  'provider'?: (string) | undefined;
}

export interface RevokeSessionsRequest__Output {
  'user': (string);
  'provider': (string);
}
