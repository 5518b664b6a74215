// Original file: synod/v1/job_service.proto


export interface HandlerConflict {
  'uniqueKey'?: (string) | undefined;
  'handler'?: (string) | undefined;
  'pendingHandler'?: (string) | undefined;
  'replaced'?: (boolean) | undefined;
}

export interface HandlerConflict__Output {
  'uniqueKey': (string);
  'handler': (string);
  'pendingHandler': (string);
  'replaced': (boolean);
}
