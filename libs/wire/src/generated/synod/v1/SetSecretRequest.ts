// Original file: synod/v1/secret_service.proto


export interface SetSecretRequest {
  'name'?: (string) | undefined;
  'value'?: (string) | undefined;
  'queues'?: readonly (string)[] | undefined;
  '_value'?: "value" | undefined;
}

export interface SetSecretRequest__Output {
  'name': (string);
  'value'?: (string);
  'queues': (string)[];
  '_value'?: "value";
}
