// Original file: synod/v1/job_service.proto


export interface WorkerScore {
  'workerId'?: (string) | undefined;
  'loadPercent'?: (number) | undefined;
}

export interface WorkerScore__Output {
  'workerId': (string);
  'loadPercent': (number);
}
