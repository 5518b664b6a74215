// Original file: synod/v1/job_service.proto


export interface SendMessageResponse {
  'jobId'?: (string) | undefined;
  'created'?: (boolean) | undefined;
  'replayed'?: (boolean) | undefined;
}

export interface SendMessageResponse__Output {
  'jobId': (string);
  'created': (boolean);
  'replayed': (boolean);
}
