// Original file: synod/v1/sso_service.proto


export interface SignOutRequest {
}

export interface SignOutRequest__Output {
}
