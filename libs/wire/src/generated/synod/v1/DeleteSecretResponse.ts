// Original file: synod/v1/secret_service.proto


export interface DeleteSecretResponse {
  'warnings'?: readonly (string)[] | undefined;
}

export interface DeleteSecretResponse__Output {
  'warnings': (string)[];
}
