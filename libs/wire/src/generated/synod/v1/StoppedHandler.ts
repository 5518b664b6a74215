// Original file: synod/v1/job.proto


export interface StoppedHandler {
  'jobId'?: (string) | undefined;
  'attempt'?: (number) | undefined;
  'steps'?: readonly (string)[] | undefined;
}

export interface StoppedHandler__Output {
  'jobId': (string);
  'attempt': (number);
  'steps': (string)[];
}
