// Original file: synod/v1/limit_service.proto


export interface ResumeLimitKeyResponse {
}

export interface ResumeLimitKeyResponse__Output {
}
