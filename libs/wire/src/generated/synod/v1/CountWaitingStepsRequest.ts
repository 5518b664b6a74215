// Original file: synod/v1/workflow_views.proto


export interface CountWaitingStepsRequest {
  'queue'?: (string) | undefined;
  'labels'?: ({[key: string]: string}) | undefined;
}

export interface CountWaitingStepsRequest__Output {
  'queue': (string);
  'labels': ({[key: string]: string});
}
