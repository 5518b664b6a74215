// Original file: synod/v1/sso_service.proto


export interface SignOutResponse {
}

export interface SignOutResponse__Output {
}
