// Original file: synod/v1/notification_service.proto

import type { NotificationSpec as _synod_v1_NotificationSpec, NotificationSpec__Output as _synod_v1_NotificationSpec__Output } from '../../synod/v1/NotificationSpec.js';

export interface SetNotificationRequest {
  'name'?: (string) | undefined;
  'spec'?: (_synod_v1_NotificationSpec | null) | undefined;
}

export interface SetNotificationRequest__Output {
  'name': (string);
  'spec': (_synod_v1_NotificationSpec__Output | null);
}
