// Original file: synod/v1/schedule_service.proto


export interface GetDependentsRequest {
  'scheduleId'?: (string) | undefined;
  'from'?: (string) | undefined;
  'through'?: (string) | undefined;
}

export interface GetDependentsRequest__Output {
  'scheduleId': (string);
  'from': (string);
  'through': (string);
}
