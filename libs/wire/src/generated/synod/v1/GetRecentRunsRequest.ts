// Original file: synod/v1/schedule_service.proto


export interface GetRecentRunsRequest {
  'scheduleIds'?: readonly (string)[] | undefined;
}

export interface GetRecentRunsRequest__Output {
  'scheduleIds': (string)[];
}
