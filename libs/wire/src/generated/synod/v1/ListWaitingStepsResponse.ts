// Original file: synod/v1/workflow_views.proto


export interface ListWaitingStepsResponse {
  'jobIds'?: readonly (string)[] | undefined;
  'nextPageToken'?: (string) | undefined;
}

export interface ListWaitingStepsResponse__Output {
  'jobIds': (string)[];
  'nextPageToken': (string);
}
