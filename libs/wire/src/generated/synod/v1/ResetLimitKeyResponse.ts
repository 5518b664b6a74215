// Original file: synod/v1/limit_service.proto


export interface ResetLimitKeyResponse {
}

export interface ResetLimitKeyResponse__Output {
}
