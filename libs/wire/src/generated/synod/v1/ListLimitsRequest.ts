// Original file: synod/v1/limit_service.proto


export interface ListLimitsRequest {
}

export interface ListLimitsRequest__Output {
}
