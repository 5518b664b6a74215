// Original file: synod/v1/limit_service.proto


export interface ResumeLimitKeyRequest {
  'name'?: (string) | undefined;
  'limitKey'?: (string) | undefined;
}

export interface ResumeLimitKeyRequest__Output {
  'name': (string);
  'limitKey': (string);
}
