// Original file: synod/v1/queue_service.proto


export interface RedriveQueueResponse {
  'redriven'?: (number) | undefined;
  'more'?: (boolean) | undefined;
  'filesExpired'?: (number) | undefined;
  'duplicates'?: (number) | undefined;
  '_filesExpired'?: "filesExpired" | undefined;
  '_duplicates'?: "duplicates" | undefined;
}

export interface RedriveQueueResponse__Output {
  'redriven': (number);
  'more': (boolean);
  'filesExpired'?: (number);
  'duplicates'?: (number);
  '_filesExpired'?: "filesExpired";
  '_duplicates'?: "duplicates";
}
