// Original file: synod/v1/sso_service.proto


export interface ListSignInProvidersRequest {
}

export interface ListSignInProvidersRequest__Output {
}
