// Original file: synod/v1/notification_service.proto


export interface TestNotificationRequest {
  'name'?: (string) | undefined;
}

export interface TestNotificationRequest__Output {
  'name': (string);
}
