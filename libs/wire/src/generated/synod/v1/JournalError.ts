// Original file: synod/v1/job.proto


export interface JournalError {
  'type'?: (string) | undefined;
  'message'?: (string) | undefined;
  'details'?: (string) | undefined;
}

export interface JournalError__Output {
  'type': (string);
  'message': (string);
  'details': (string);
}
