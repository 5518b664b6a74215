// Original file: synod/v1/secret_service.proto


export interface SetSecretResponse {
  'change'?: (string) | undefined;
  'warnings'?: readonly (string)[] | undefined;
}

export interface SetSecretResponse__Output {
  'change': (string);
  'warnings': (string)[];
}
