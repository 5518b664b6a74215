// Original file: synod/v1/schedule_service.proto


export interface DeleteWorkdaysRequest {
  'name'?: (string) | undefined;
}

export interface DeleteWorkdaysRequest__Output {
  'name': (string);
}
