// Original file: synod/v1/access_service.proto


export interface CreateTokenResponse {
  'token'?: (string) | undefined;
  'id'?: (string) | undefined;
}

export interface CreateTokenResponse__Output {
  'token': (string);
  'id': (string);
}
