// Original file: synod/v1/schedule_service.proto


export interface ListWorkdaysRequest {
}

export interface ListWorkdaysRequest__Output {
}
