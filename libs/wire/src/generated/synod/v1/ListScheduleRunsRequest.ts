// Original file: synod/v1/schedule_service.proto


export interface ListScheduleRunsRequest {
  'scheduleId'?: (string) | undefined;
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
}

export interface ListScheduleRunsRequest__Output {
  'scheduleId': (string);
  'pageSize': (number);
  'pageToken': (string);
}
