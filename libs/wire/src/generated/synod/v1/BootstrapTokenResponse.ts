// Original file: synod/v1/access_service.proto


export interface BootstrapTokenResponse {
  'token'?: (string) | undefined;
  'id'?: (string) | undefined;
}

export interface BootstrapTokenResponse__Output {
  'token': (string);
  'id': (string);
}
