// Original file: synod/v1/queue_service.proto


export interface QueuePendingReason {
  'code'?: (string) | undefined;
  'message'?: (string) | undefined;
  'remedy'?: (string) | undefined;
  'jobId'?: (string) | undefined;
}

export interface QueuePendingReason__Output {
  'code': (string);
  'message': (string);
  'remedy': (string);
  'jobId': (string);
}
