// Original file: synod/v1/notification_service.proto


export interface NotificationSpec {
  'to'?: readonly (string)[] | undefined;
  'on'?: readonly (string)[] | undefined;
  'queue'?: (string) | undefined;
  'schedule'?: (string) | undefined;
  'labels'?: ({[key: string]: string}) | undefined;
  'signingKey'?: (string) | undefined;
}

export interface NotificationSpec__Output {
  'to': (string)[];
  'on': (string)[];
  'queue': (string);
  'schedule': (string);
  'labels': ({[key: string]: string});
  'signingKey': (string);
}
