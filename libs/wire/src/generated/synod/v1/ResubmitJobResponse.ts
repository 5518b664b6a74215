// Original file: synod/v1/job_service.proto


export interface ResubmitJobResponse {
  'jobId'?: (string) | undefined;
  'replayed'?: (boolean) | undefined;
}

export interface ResubmitJobResponse__Output {
  'jobId': (string);
  'replayed': (boolean);
}
