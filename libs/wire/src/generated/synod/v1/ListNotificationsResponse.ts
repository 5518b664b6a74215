// Original file: synod/v1/notification_service.proto

import type { Notification as _synod_v1_Notification, Notification__Output as _synod_v1_Notification__Output } from '../../synod/v1/Notification.js';

export interface ListNotificationsResponse {
  'notifications'?: readonly (_synod_v1_Notification)[] | undefined;
  'nextPageToken'?: (string) | undefined;
}

export interface ListNotificationsResponse__Output {
  'notifications': (_synod_v1_Notification__Output)[];
  'nextPageToken': (string);
}
