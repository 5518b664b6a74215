// Original file: synod/v1/job_service.proto


export interface WatchEventsRequest {
  'cursor'?: (string) | undefined;
  'jobIds'?: readonly (string)[] | undefined;
  'types'?: readonly (string)[] | undefined;
  'queue'?: (string) | undefined;
  'schedule'?: (string) | undefined;
  'everyMs'?: (number) | undefined;
  'parent'?: (string) | undefined;
  'withJobs'?: (boolean) | undefined;
}

export interface WatchEventsRequest__Output {
  'cursor': (string);
  'jobIds': (string)[];
  'types': (string)[];
  'queue': (string);
  'schedule': (string);
  'everyMs': (number);
  'parent': (string);
  'withJobs': (boolean);
}
