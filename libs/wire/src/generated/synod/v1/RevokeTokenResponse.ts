// Original file: synod/v1/access_service.proto


export interface RevokeTokenResponse {
}

export interface RevokeTokenResponse__Output {
}
