// Original file: synod/v1/workflow_views.proto


export interface GetTaskMapRequest {
  'jobId'?: (string) | undefined;
  'firstIndex'?: (number) | undefined;
  'count'?: (number) | undefined;
}

export interface GetTaskMapRequest__Output {
  'jobId': (string);
  'firstIndex': (number);
  'count': (number);
}
