// Original file: synod/v1/job_service.proto


export interface Rejection {
  'need'?: (string) | undefined;
  'workers'?: (number) | undefined;
  'workerIds'?: readonly (string)[] | undefined;
}

export interface Rejection__Output {
  'need': (string);
  'workers': (number);
  'workerIds': (string)[];
}
