// Original file: synod/v1/job.proto


export interface CalledBy {
  'jobId'?: (string) | undefined;
  'name'?: (string) | undefined;
  'index'?: (number) | undefined;
}

export interface CalledBy__Output {
  'jobId': (string);
  'name': (string);
  'index': (number);
}
