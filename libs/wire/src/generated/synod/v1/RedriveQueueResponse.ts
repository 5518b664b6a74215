// Original file: synod/v1/queue_service.proto


export interface RedriveQueueResponse {
  'redriven'?: (number) | undefined;
  'more'?: (boolean) | undefined;
  'filesExpired'?: (number) | undefined;
  'duplicates'?: (number) | undefined;
  'moreInHistory'?: (boolean) | undefined;
  'needOwnRetry'?: (number) | undefined;
  'progressLost'?: (number) | undefined;
  'valuesExpired'?: (number) | undefined;
  '_filesExpired'?: "filesExpired" | undefined;
  '_duplicates'?: "duplicates" | undefined;
  '_moreInHistory'?: "moreInHistory" | undefined;
  '_needOwnRetry'?: "needOwnRetry" | undefined;
  '_progressLost'?: "progressLost" | undefined;
  '_valuesExpired'?: "valuesExpired" | undefined;
}

export interface RedriveQueueResponse__Output {
  'redriven': (number);
  'more': (boolean);
  'filesExpired'?: (number);
  'duplicates'?: (number);
  'moreInHistory'?: (boolean);
  'needOwnRetry'?: (number);
  'progressLost'?: (number);
  'valuesExpired'?: (number);
  '_filesExpired'?: "filesExpired";
  '_duplicates'?: "duplicates";
  '_moreInHistory'?: "moreInHistory";
  '_needOwnRetry'?: "needOwnRetry";
  '_progressLost'?: "progressLost";
  '_valuesExpired'?: "valuesExpired";
}
