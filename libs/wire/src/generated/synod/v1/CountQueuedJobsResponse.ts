// Original file: synod/v1/job_sets.proto


export interface CountQueuedJobsResponse {
  'due'?: (number) | undefined;
  'ready'?: readonly (number)[] | undefined;
}

export interface CountQueuedJobsResponse__Output {
  'due': (number);
  'ready': (number)[];
}
