// Original file: synod/v1/workflow_views.proto


export interface ListWaitingStepsRequest {
  'queue'?: (string) | undefined;
  'labels'?: ({[key: string]: string}) | undefined;
  'oldestFirst'?: (boolean) | undefined;
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
  'offset'?: (number) | undefined;
}

export interface ListWaitingStepsRequest__Output {
  'queue': (string);
  'labels': ({[key: string]: string});
  'oldestFirst': (boolean);
  'pageSize': (number);
  'pageToken': (string);
  'offset': (number);
}
