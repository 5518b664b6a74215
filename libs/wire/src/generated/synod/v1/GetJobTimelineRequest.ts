// Original file: synod/v1/workflow_views.proto


export interface GetJobTimelineRequest {
  'jobId'?: (string) | undefined;
  'firstIndex'?: (number) | undefined;
}

export interface GetJobTimelineRequest__Output {
  'jobId': (string);
  'firstIndex': (number);
}
