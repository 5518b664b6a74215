// Original file: synod/v1/notification_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { DeleteNotificationRequest as _synod_v1_DeleteNotificationRequest, DeleteNotificationRequest__Output as _synod_v1_DeleteNotificationRequest__Output } from '../../synod/v1/DeleteNotificationRequest.js';
import type { DeleteNotificationResponse as _synod_v1_DeleteNotificationResponse, DeleteNotificationResponse__Output as _synod_v1_DeleteNotificationResponse__Output } from '../../synod/v1/DeleteNotificationResponse.js';
import type { ListNotificationsRequest as _synod_v1_ListNotificationsRequest, ListNotificationsRequest__Output as _synod_v1_ListNotificationsRequest__Output } from '../../synod/v1/ListNotificationsRequest.js';
import type { ListNotificationsResponse as _synod_v1_ListNotificationsResponse, ListNotificationsResponse__Output as _synod_v1_ListNotificationsResponse__Output } from '../../synod/v1/ListNotificationsResponse.js';
import type { RedriveNotificationRequest as _synod_v1_RedriveNotificationRequest, RedriveNotificationRequest__Output as _synod_v1_RedriveNotificationRequest__Output } from '../../synod/v1/RedriveNotificationRequest.js';
import type { RedriveNotificationResponse as _synod_v1_RedriveNotificationResponse, RedriveNotificationResponse__Output as _synod_v1_RedriveNotificationResponse__Output } from '../../synod/v1/RedriveNotificationResponse.js';
import type { SetNotificationRequest as _synod_v1_SetNotificationRequest, SetNotificationRequest__Output as _synod_v1_SetNotificationRequest__Output } from '../../synod/v1/SetNotificationRequest.js';
import type { SetNotificationResponse as _synod_v1_SetNotificationResponse, SetNotificationResponse__Output as _synod_v1_SetNotificationResponse__Output } from '../../synod/v1/SetNotificationResponse.js';
import type { TestNotificationRequest as _synod_v1_TestNotificationRequest, TestNotificationRequest__Output as _synod_v1_TestNotificationRequest__Output } from '../../synod/v1/TestNotificationRequest.js';
import type { TestNotificationResponse as _synod_v1_TestNotificationResponse, TestNotificationResponse__Output as _synod_v1_TestNotificationResponse__Output } from '../../synod/v1/TestNotificationResponse.js';

export interface NotificationServiceClient extends grpc.Client {
  DeleteNotification(argument: _synod_v1_DeleteNotificationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteNotificationResponse__Output>): grpc.ClientUnaryCall;
  DeleteNotification(argument: _synod_v1_DeleteNotificationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DeleteNotificationResponse__Output>): grpc.ClientUnaryCall;
  DeleteNotification(argument: _synod_v1_DeleteNotificationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteNotificationResponse__Output>): grpc.ClientUnaryCall;
  DeleteNotification(argument: _synod_v1_DeleteNotificationRequest, callback: grpc.requestCallback<_synod_v1_DeleteNotificationResponse__Output>): grpc.ClientUnaryCall;
  deleteNotification(argument: _synod_v1_DeleteNotificationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteNotificationResponse__Output>): grpc.ClientUnaryCall;
  deleteNotification(argument: _synod_v1_DeleteNotificationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DeleteNotificationResponse__Output>): grpc.ClientUnaryCall;
  deleteNotification(argument: _synod_v1_DeleteNotificationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteNotificationResponse__Output>): grpc.ClientUnaryCall;
  deleteNotification(argument: _synod_v1_DeleteNotificationRequest, callback: grpc.requestCallback<_synod_v1_DeleteNotificationResponse__Output>): grpc.ClientUnaryCall;
  
  ListNotifications(argument: _synod_v1_ListNotificationsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListNotificationsResponse__Output>): grpc.ClientUnaryCall;
  ListNotifications(argument: _synod_v1_ListNotificationsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListNotificationsResponse__Output>): grpc.ClientUnaryCall;
  ListNotifications(argument: _synod_v1_ListNotificationsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListNotificationsResponse__Output>): grpc.ClientUnaryCall;
  ListNotifications(argument: _synod_v1_ListNotificationsRequest, callback: grpc.requestCallback<_synod_v1_ListNotificationsResponse__Output>): grpc.ClientUnaryCall;
  listNotifications(argument: _synod_v1_ListNotificationsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListNotificationsResponse__Output>): grpc.ClientUnaryCall;
  listNotifications(argument: _synod_v1_ListNotificationsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListNotificationsResponse__Output>): grpc.ClientUnaryCall;
  listNotifications(argument: _synod_v1_ListNotificationsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListNotificationsResponse__Output>): grpc.ClientUnaryCall;
  listNotifications(argument: _synod_v1_ListNotificationsRequest, callback: grpc.requestCallback<_synod_v1_ListNotificationsResponse__Output>): grpc.ClientUnaryCall;
  
  RedriveNotification(argument: _synod_v1_RedriveNotificationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RedriveNotificationResponse__Output>): grpc.ClientUnaryCall;
  RedriveNotification(argument: _synod_v1_RedriveNotificationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RedriveNotificationResponse__Output>): grpc.ClientUnaryCall;
  RedriveNotification(argument: _synod_v1_RedriveNotificationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RedriveNotificationResponse__Output>): grpc.ClientUnaryCall;
  RedriveNotification(argument: _synod_v1_RedriveNotificationRequest, callback: grpc.requestCallback<_synod_v1_RedriveNotificationResponse__Output>): grpc.ClientUnaryCall;
  redriveNotification(argument: _synod_v1_RedriveNotificationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RedriveNotificationResponse__Output>): grpc.ClientUnaryCall;
  redriveNotification(argument: _synod_v1_RedriveNotificationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RedriveNotificationResponse__Output>): grpc.ClientUnaryCall;
  redriveNotification(argument: _synod_v1_RedriveNotificationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RedriveNotificationResponse__Output>): grpc.ClientUnaryCall;
  redriveNotification(argument: _synod_v1_RedriveNotificationRequest, callback: grpc.requestCallback<_synod_v1_RedriveNotificationResponse__Output>): grpc.ClientUnaryCall;
  
  SetNotification(argument: _synod_v1_SetNotificationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetNotificationResponse__Output>): grpc.ClientUnaryCall;
  SetNotification(argument: _synod_v1_SetNotificationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetNotificationResponse__Output>): grpc.ClientUnaryCall;
  SetNotification(argument: _synod_v1_SetNotificationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetNotificationResponse__Output>): grpc.ClientUnaryCall;
  SetNotification(argument: _synod_v1_SetNotificationRequest, callback: grpc.requestCallback<_synod_v1_SetNotificationResponse__Output>): grpc.ClientUnaryCall;
  setNotification(argument: _synod_v1_SetNotificationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetNotificationResponse__Output>): grpc.ClientUnaryCall;
  setNotification(argument: _synod_v1_SetNotificationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetNotificationResponse__Output>): grpc.ClientUnaryCall;
  setNotification(argument: _synod_v1_SetNotificationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetNotificationResponse__Output>): grpc.ClientUnaryCall;
  setNotification(argument: _synod_v1_SetNotificationRequest, callback: grpc.requestCallback<_synod_v1_SetNotificationResponse__Output>): grpc.ClientUnaryCall;
  
  TestNotification(argument: _synod_v1_TestNotificationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  TestNotification(argument: _synod_v1_TestNotificationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  TestNotification(argument: _synod_v1_TestNotificationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  TestNotification(argument: _synod_v1_TestNotificationRequest, callback: grpc.requestCallback<_synod_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  testNotification(argument: _synod_v1_TestNotificationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  testNotification(argument: _synod_v1_TestNotificationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  testNotification(argument: _synod_v1_TestNotificationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  testNotification(argument: _synod_v1_TestNotificationRequest, callback: grpc.requestCallback<_synod_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface NotificationServiceHandlers extends grpc.UntypedServiceImplementation {
  DeleteNotification: grpc.handleUnaryCall<_synod_v1_DeleteNotificationRequest__Output, _synod_v1_DeleteNotificationResponse>;
  
  ListNotifications: grpc.handleUnaryCall<_synod_v1_ListNotificationsRequest__Output, _synod_v1_ListNotificationsResponse>;
  
  RedriveNotification: grpc.handleUnaryCall<_synod_v1_RedriveNotificationRequest__Output, _synod_v1_RedriveNotificationResponse>;
  
  SetNotification: grpc.handleUnaryCall<_synod_v1_SetNotificationRequest__Output, _synod_v1_SetNotificationResponse>;
  
  TestNotification: grpc.handleUnaryCall<_synod_v1_TestNotificationRequest__Output, _synod_v1_TestNotificationResponse>;
  
}

export interface NotificationServiceDefinition extends grpc.ServiceDefinition {
  DeleteNotification: MethodDefinition<_synod_v1_DeleteNotificationRequest, _synod_v1_DeleteNotificationResponse, _synod_v1_DeleteNotificationRequest__Output, _synod_v1_DeleteNotificationResponse__Output>
  ListNotifications: MethodDefinition<_synod_v1_ListNotificationsRequest, _synod_v1_ListNotificationsResponse, _synod_v1_ListNotificationsRequest__Output, _synod_v1_ListNotificationsResponse__Output>
  RedriveNotification: MethodDefinition<_synod_v1_RedriveNotificationRequest, _synod_v1_RedriveNotificationResponse, _synod_v1_RedriveNotificationRequest__Output, _synod_v1_RedriveNotificationResponse__Output>
  SetNotification: MethodDefinition<_synod_v1_SetNotificationRequest, _synod_v1_SetNotificationResponse, _synod_v1_SetNotificationRequest__Output, _synod_v1_SetNotificationResponse__Output>
  TestNotification: MethodDefinition<_synod_v1_TestNotificationRequest, _synod_v1_TestNotificationResponse, _synod_v1_TestNotificationRequest__Output, _synod_v1_TestNotificationResponse__Output>
}
