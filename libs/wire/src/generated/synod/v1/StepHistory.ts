// Original file: synod/v1/schedule_service.proto


export interface StepHistory {
  'name'?: (string) | undefined;
  'states'?: (string) | undefined;
}

export interface StepHistory__Output {
  'name': (string);
  'states': (string);
}
