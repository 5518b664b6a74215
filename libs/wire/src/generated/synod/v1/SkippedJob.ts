// Original file: synod/v1/job_sets.proto


export interface SkippedJob {
  'jobId'?: (string) | undefined;
  'reason'?: (string) | undefined;
}

export interface SkippedJob__Output {
  'jobId': (string);
  'reason': (string);
}
