// Original file: synod/v1/job_service.proto


export interface ResubmitJobRequest {
  'jobId'?: (string) | undefined;
  'idempotencyKey'?: (string) | undefined;
  'submitter'?: (string) | undefined;
  'params'?: ({[key: string]: string}) | undefined;
}

export interface ResubmitJobRequest__Output {
  'jobId': (string);
  'idempotencyKey': (string);
  'submitter': (string);
  'params': ({[key: string]: string});
}
