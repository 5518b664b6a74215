import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { DeleteNotificationRequest as _synod_v1_DeleteNotificationRequest, DeleteNotificationRequest__Output as _synod_v1_DeleteNotificationRequest__Output } from './synod/v1/DeleteNotificationRequest.js';
import type { DeleteNotificationResponse as _synod_v1_DeleteNotificationResponse, DeleteNotificationResponse__Output as _synod_v1_DeleteNotificationResponse__Output } from './synod/v1/DeleteNotificationResponse.js';
import type { Incident as _synod_v1_Incident, Incident__Output as _synod_v1_Incident__Output } from './synod/v1/Incident.js';
import type { ListNotificationsRequest as _synod_v1_ListNotificationsRequest, ListNotificationsRequest__Output as _synod_v1_ListNotificationsRequest__Output } from './synod/v1/ListNotificationsRequest.js';
import type { ListNotificationsResponse as _synod_v1_ListNotificationsResponse, ListNotificationsResponse__Output as _synod_v1_ListNotificationsResponse__Output } from './synod/v1/ListNotificationsResponse.js';
import type { Notification as _synod_v1_Notification, Notification__Output as _synod_v1_Notification__Output } from './synod/v1/Notification.js';
import type { NotificationServiceClient as _synod_v1_NotificationServiceClient, NotificationServiceDefinition as _synod_v1_NotificationServiceDefinition } from './synod/v1/NotificationService.js';
import type { NotificationSpec as _synod_v1_NotificationSpec, NotificationSpec__Output as _synod_v1_NotificationSpec__Output } from './synod/v1/NotificationSpec.js';
import type { RedriveNotificationRequest as _synod_v1_RedriveNotificationRequest, RedriveNotificationRequest__Output as _synod_v1_RedriveNotificationRequest__Output } from './synod/v1/RedriveNotificationRequest.js';
import type { RedriveNotificationResponse as _synod_v1_RedriveNotificationResponse, RedriveNotificationResponse__Output as _synod_v1_RedriveNotificationResponse__Output } from './synod/v1/RedriveNotificationResponse.js';
import type { SetNotificationRequest as _synod_v1_SetNotificationRequest, SetNotificationRequest__Output as _synod_v1_SetNotificationRequest__Output } from './synod/v1/SetNotificationRequest.js';
import type { SetNotificationResponse as _synod_v1_SetNotificationResponse, SetNotificationResponse__Output as _synod_v1_SetNotificationResponse__Output } from './synod/v1/SetNotificationResponse.js';
import type { TestNotificationRequest as _synod_v1_TestNotificationRequest, TestNotificationRequest__Output as _synod_v1_TestNotificationRequest__Output } from './synod/v1/TestNotificationRequest.js';
import type { TestNotificationResponse as _synod_v1_TestNotificationResponse, TestNotificationResponse__Output as _synod_v1_TestNotificationResponse__Output } from './synod/v1/TestNotificationResponse.js';
import type { TestedReceiver as _synod_v1_TestedReceiver, TestedReceiver__Output as _synod_v1_TestedReceiver__Output } from './synod/v1/TestedReceiver.js';
import type { UnsentMessage as _synod_v1_UnsentMessage, UnsentMessage__Output as _synod_v1_UnsentMessage__Output } from './synod/v1/UnsentMessage.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  synod: {
    v1: {
      DeleteNotificationRequest: MessageTypeDefinition<_synod_v1_DeleteNotificationRequest, _synod_v1_DeleteNotificationRequest__Output>
      DeleteNotificationResponse: MessageTypeDefinition<_synod_v1_DeleteNotificationResponse, _synod_v1_DeleteNotificationResponse__Output>
      Incident: MessageTypeDefinition<_synod_v1_Incident, _synod_v1_Incident__Output>
      ListNotificationsRequest: MessageTypeDefinition<_synod_v1_ListNotificationsRequest, _synod_v1_ListNotificationsRequest__Output>
      ListNotificationsResponse: MessageTypeDefinition<_synod_v1_ListNotificationsResponse, _synod_v1_ListNotificationsResponse__Output>
      Notification: MessageTypeDefinition<_synod_v1_Notification, _synod_v1_Notification__Output>
      NotificationService: SubtypeConstructor<typeof grpc.Client, _synod_v1_NotificationServiceClient> & { service: _synod_v1_NotificationServiceDefinition }
      NotificationSpec: MessageTypeDefinition<_synod_v1_NotificationSpec, _synod_v1_NotificationSpec__Output>
      RedriveNotificationRequest: MessageTypeDefinition<_synod_v1_RedriveNotificationRequest, _synod_v1_RedriveNotificationRequest__Output>
      RedriveNotificationResponse: MessageTypeDefinition<_synod_v1_RedriveNotificationResponse, _synod_v1_RedriveNotificationResponse__Output>
      SetNotificationRequest: MessageTypeDefinition<_synod_v1_SetNotificationRequest, _synod_v1_SetNotificationRequest__Output>
      SetNotificationResponse: MessageTypeDefinition<_synod_v1_SetNotificationResponse, _synod_v1_SetNotificationResponse__Output>
      TestNotificationRequest: MessageTypeDefinition<_synod_v1_TestNotificationRequest, _synod_v1_TestNotificationRequest__Output>
      TestNotificationResponse: MessageTypeDefinition<_synod_v1_TestNotificationResponse, _synod_v1_TestNotificationResponse__Output>
      TestedReceiver: MessageTypeDefinition<_synod_v1_TestedReceiver, _synod_v1_TestedReceiver__Output>
      UnsentMessage: MessageTypeDefinition<_synod_v1_UnsentMessage, _synod_v1_UnsentMessage__Output>
    }
  }
}

