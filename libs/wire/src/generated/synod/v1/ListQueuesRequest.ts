// Original file: synod/v1/queue_service.proto


export interface ListQueuesRequest {
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
}

export interface ListQueuesRequest__Output {
  'pageSize': (number);
  'pageToken': (string);
}
