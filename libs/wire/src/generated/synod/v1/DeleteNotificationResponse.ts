// Original file: synod/v1/notification_service.proto


export interface DeleteNotificationResponse {
}

export interface DeleteNotificationResponse__Output {
}
