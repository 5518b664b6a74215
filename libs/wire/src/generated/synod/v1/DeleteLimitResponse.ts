// Original file: synod/v1/limit_service.proto


export interface DeleteLimitResponse {
}

export interface DeleteLimitResponse__Output {
}
