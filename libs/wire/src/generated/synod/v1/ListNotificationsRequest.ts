// Original file: synod/v1/notification_service.proto


export interface ListNotificationsRequest {
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
}

export interface ListNotificationsRequest__Output {
  'pageSize': (number);
  'pageToken': (string);
}
