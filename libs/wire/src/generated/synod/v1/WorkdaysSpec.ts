// Original file: synod/v1/schedule_service.proto


export interface WorkdaysSpec {
  'weekdays'?: readonly (string)[] | undefined;
  'except'?: readonly (string)[] | undefined;
  'also'?: readonly (string)[] | undefined;
}

export interface WorkdaysSpec__Output {
  'weekdays': (string)[];
  'except': (string)[];
  'also': (string)[];
}
