// Original file: synod/v1/queue_service.proto


export interface JobsWithoutKey {
  'ready'?: (number) | undefined;
  'running'?: (number) | undefined;
}

export interface JobsWithoutKey__Output {
  'ready': (number);
  'running': (number);
}
