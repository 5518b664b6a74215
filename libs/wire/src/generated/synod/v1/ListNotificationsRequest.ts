// Original file: synod/v1/notification_service.proto


export interface ListNotificationsRequest {
}

export interface ListNotificationsRequest__Output {
}
