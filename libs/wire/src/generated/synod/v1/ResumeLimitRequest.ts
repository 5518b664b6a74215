// Original file: synod/v1/limit_service.proto


export interface ResumeLimitRequest {
  'name'?: (string) | undefined;
}

export interface ResumeLimitRequest__Output {
  'name': (string);
}
