// Original file: synod/v1/access_service.proto


export interface ListTokensRequest {
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
}

export interface ListTokensRequest__Output {
  'pageSize': (number);
  'pageToken': (string);
}
