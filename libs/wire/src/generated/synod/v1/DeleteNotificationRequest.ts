// Original file: synod/v1/notification_service.proto


export interface DeleteNotificationRequest {
  'name'?: (string) | undefined;
}

export interface DeleteNotificationRequest__Output {
  'name': (string);
}
