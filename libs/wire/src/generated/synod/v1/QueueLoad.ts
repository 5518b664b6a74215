// Original file: synod/v1/queue_service.proto


export interface QueueLoad {
  'queue'?: (string) | undefined;
  'ready'?: (number) | undefined;
  'running'?: (number) | undefined;
}

export interface QueueLoad__Output {
  'queue': (string);
  'ready': (number);
  'running': (number);
}
