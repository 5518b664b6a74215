// Original file: synod/v1/queue_service.proto


export interface KeyLoad {
  'limitKey'?: (string) | undefined;
  'running'?: (number) | undefined;
  'ready'?: (number) | undefined;
}

export interface KeyLoad__Output {
  'limitKey': (string);
  'running': (number);
  'ready': (number);
}
