// Original file: synod/v1/limit_service.proto


export interface GetLimitKeyRequest {
  'name'?: (string) | undefined;
  'limitKey'?: (string) | undefined;
}

export interface GetLimitKeyRequest__Output {
  'name': (string);
  'limitKey': (string);
}
