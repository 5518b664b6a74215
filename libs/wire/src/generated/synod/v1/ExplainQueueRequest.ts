// Original file: synod/v1/queue_service.proto


export interface ExplainQueueRequest {
  'queue'?: (string) | undefined;
}

export interface ExplainQueueRequest__Output {
  'queue': (string);
}
