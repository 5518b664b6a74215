// Original file: synod/v1/notification_service.proto

import type { NotificationSpec as _synod_v1_NotificationSpec, NotificationSpec__Output as _synod_v1_NotificationSpec__Output } from '../../synod/v1/NotificationSpec.js';
import type { Incident as _synod_v1_Incident, Incident__Output as _synod_v1_Incident__Output } from '../../synod/v1/Incident.js';
import type { UnsentMessage as _synod_v1_UnsentMessage, UnsentMessage__Output as _synod_v1_UnsentMessage__Output } from '../../synod/v1/UnsentMessage.js';
import type { Long } from '@grpc/proto-loader';

export interface Notification {
  'name'?: (string) | undefined;
  'spec'?: (_synod_v1_NotificationSpec | null) | undefined;
  'incidents'?: readonly (_synod_v1_Incident)[] | undefined;
  'unsent'?: readonly (_synod_v1_UnsentMessage)[] | undefined;
  'dropped'?: (number | string | Long) | undefined;
  'set'?: (string) | undefined;
  '_set'?: "set" | undefined;
}

export interface Notification__Output {
  'name': (string);
  'spec': (_synod_v1_NotificationSpec__Output | null);
  'incidents': (_synod_v1_Incident__Output)[];
  'unsent': (_synod_v1_UnsentMessage__Output)[];
  'dropped': (string);
  'set'?: (string);
  '_set'?: "set";
}
