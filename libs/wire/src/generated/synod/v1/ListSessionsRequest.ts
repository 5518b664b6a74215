// Original file: synod/v1/sso_service.proto


export interface ListSessionsRequest {
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
}

export interface ListSessionsRequest__Output {
  'pageSize': (number);
  'pageToken': (string);
}
