// Original file: synod/v1/worker_service.proto


export interface ListWorkersRequest {
  'includeGone'?: (boolean) | undefined;
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
}

export interface ListWorkersRequest__Output {
  'includeGone': (boolean);
  'pageSize': (number);
  'pageToken': (string);
}
