// Original file: synod/v1/job_service.proto


export interface SignalJobRequest {
  'jobId'?: (string) | undefined;
  'data'?: (string) | undefined;
  'reject'?: (boolean) | undefined;
  'reason'?: (string) | undefined;
  'sender'?: (string) | undefined;
  'idempotencyKey'?: (string) | undefined;
}

export interface SignalJobRequest__Output {
  'jobId': (string);
  'data': (string);
  'reject': (boolean);
  'reason': (string);
  'sender': (string);
  'idempotencyKey': (string);
}
