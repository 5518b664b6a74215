// Original file: synod/v1/job.proto


export interface ArraySpec {
  'size'?: (number) | undefined;
  'maxRunning'?: (number) | undefined;
  'maxFailed'?: (number) | undefined;
}

export interface ArraySpec__Output {
  'size': (number);
  'maxRunning': (number);
  'maxFailed': (number);
}
