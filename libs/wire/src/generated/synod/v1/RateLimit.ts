// Original file: synod/v1/queue_service.proto


export interface RateLimit {
  'tokens'?: (number) | undefined;
  'perMs'?: (number) | undefined;
  'burst'?: (number) | undefined;
  'fixedWindow'?: (boolean) | undefined;
}

export interface RateLimit__Output {
  'tokens': (number);
  'perMs': (number);
  'burst': (number);
  'fixedWindow': (boolean);
}
