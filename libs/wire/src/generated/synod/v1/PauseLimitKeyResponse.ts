// Original file: synod/v1/limit_service.proto


export interface PauseLimitKeyResponse {
}

export interface PauseLimitKeyResponse__Output {
}
