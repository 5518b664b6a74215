// Original file: synod/v1/notification_service.proto


export interface RedriveNotificationRequest {
  'name'?: (string) | undefined;
}

export interface RedriveNotificationRequest__Output {
  'name': (string);
}
