// Original file: synod/v1/queue_service.proto


export interface RedriveQueueResponse {
  'redriven'?: (number) | undefined;
  'more'?: (boolean) | undefined;
  'filesExpired'?: (number) | undefined;
  '_filesExpired'?: "filesExpired" | undefined;
}

export interface RedriveQueueResponse__Output {
  'redriven': (number);
  'more': (boolean);
  'filesExpired'?: (number);
  '_filesExpired'?: "filesExpired";
}
