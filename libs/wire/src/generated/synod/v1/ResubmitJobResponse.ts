// Original file: synod/v1/job_service.proto


export interface ResubmitJobResponse {
  'jobId'?: (string) | undefined;
  'replayed'?: (boolean) | undefined;
  'duplicate'?: (boolean) | undefined;
  '_duplicate'?: "duplicate" | undefined;
}

export interface ResubmitJobResponse__Output {
  'jobId': (string);
  'replayed': (boolean);
  'duplicate'?: (boolean);
  '_duplicate'?: "duplicate";
}
