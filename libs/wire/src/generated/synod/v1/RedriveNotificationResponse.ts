// Original file: synod/v1/notification_service.proto


export interface RedriveNotificationResponse {
  'redriven'?: (number) | undefined;
}

export interface RedriveNotificationResponse__Output {
  'redriven': (number);
}
