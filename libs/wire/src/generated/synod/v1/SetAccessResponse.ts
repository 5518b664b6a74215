// Original file: synod/v1/access_service.proto


export interface SetAccessResponse {
  'adminToken'?: (string) | undefined;
}

export interface SetAccessResponse__Output {
  'adminToken': (string);
}
