// Original file: synod/v1/notification_service.proto


export interface SetNotificationResponse {
  'change'?: (string) | undefined;
  'signingKey'?: (string) | undefined;
  'warnings'?: readonly (string)[] | undefined;
}

export interface SetNotificationResponse__Output {
  'change': (string);
  'signingKey': (string);
  'warnings': (string)[];
}
