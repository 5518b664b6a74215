// Original file: synod/v1/limit_service.proto


export interface ResetLimitKeyRequest {
  'name'?: (string) | undefined;
  'limitKey'?: (string) | undefined;
}

export interface ResetLimitKeyRequest__Output {
  'name': (string);
  'limitKey': (string);
}
