// Original file: synod/v1/access_service.proto


export interface RevokeTokenRequest {
  'id'?: (string) | undefined;
}

export interface RevokeTokenRequest__Output {
  'id': (string);
}
