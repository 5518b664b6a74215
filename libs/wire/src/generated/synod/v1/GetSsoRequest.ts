// Original file: synod/v1/sso_service.proto


export interface GetSsoRequest {
}

export interface GetSsoRequest__Output {
}
