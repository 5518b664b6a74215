// Original file: synod/v1/job_service.proto


export interface SubmitJobResponse {
  'jobId'?: (string) | undefined;
  'replayed'?: (boolean) | undefined;
  'duplicate'?: (boolean) | undefined;
  '_duplicate'?: "duplicate" | undefined;
}

export interface SubmitJobResponse__Output {
  'jobId': (string);
  'replayed': (boolean);
  'duplicate'?: (boolean);
  '_duplicate'?: "duplicate";
}
