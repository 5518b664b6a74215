// Original file: synod/v1/secret_service.proto


export interface DeleteSecretRequest {
  'name'?: (string) | undefined;
}

export interface DeleteSecretRequest__Output {
  'name': (string);
}
