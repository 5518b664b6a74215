// Original file: synod/v1/job_service.proto


export interface SubmitJobsResponse {
  'jobIds'?: readonly (string)[] | undefined;
  'replayed'?: (boolean) | undefined;
  'duplicates'?: readonly (number)[] | undefined;
}

export interface SubmitJobsResponse__Output {
  'jobIds': (string)[];
  'replayed': (boolean);
  'duplicates': (number)[];
}
