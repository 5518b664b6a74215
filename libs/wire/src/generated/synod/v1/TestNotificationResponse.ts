// Original file: synod/v1/notification_service.proto

import type { TestedReceiver as _synod_v1_TestedReceiver, TestedReceiver__Output as _synod_v1_TestedReceiver__Output } from '../../synod/v1/TestedReceiver.js';

export interface TestNotificationResponse {
  'receivers'?: readonly (_synod_v1_TestedReceiver)[] | undefined;
}

export interface TestNotificationResponse__Output {
  'receivers': (_synod_v1_TestedReceiver__Output)[];
}
