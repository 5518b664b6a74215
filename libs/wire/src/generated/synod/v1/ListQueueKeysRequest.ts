// Original file: synod/v1/queue_service.proto


export interface ListQueueKeysRequest {
  'queue'?: (string) | undefined;
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
  'search'?: (string) | undefined;
  'paused'?: (boolean) | undefined;
}

export interface ListQueueKeysRequest__Output {
  'queue': (string);
  'pageSize': (number);
  'pageToken': (string);
  'search': (string);
  'paused': (boolean);
}
