// Original file: synod/v1/limit_service.proto


export interface GetLimitRequest {
  'name'?: (string) | undefined;
}

export interface GetLimitRequest__Output {
  'name': (string);
}
