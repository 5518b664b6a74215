// Original file: synod/v1/schedule_service.proto


export interface DeleteWorkdaysResponse {
}

export interface DeleteWorkdaysResponse__Output {
}
