// Original file: synod/v1/schedule_service.proto


export interface GetWorkdaysRequest {
  'name'?: (string) | undefined;
}

export interface GetWorkdaysRequest__Output {
  'name': (string);
}
