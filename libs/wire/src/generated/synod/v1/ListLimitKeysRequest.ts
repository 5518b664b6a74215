// Original file: synod/v1/limit_service.proto


export interface ListLimitKeysRequest {
  'name'?: (string) | undefined;
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
  'search'?: (string) | undefined;
  'paused'?: (boolean) | undefined;
}

export interface ListLimitKeysRequest__Output {
  'name': (string);
  'pageSize': (number);
  'pageToken': (string);
  'search': (string);
  'paused': (boolean);
}
