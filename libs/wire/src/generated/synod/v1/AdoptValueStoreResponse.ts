// Original file: synod/v1/value_service.proto


export interface AdoptValueStoreResponse {
  'location'?: (string) | undefined;
}

export interface AdoptValueStoreResponse__Output {
  'location': (string);
}
