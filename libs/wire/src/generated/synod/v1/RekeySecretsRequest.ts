// Original file: synod/v1/secret_service.proto


export interface RekeySecretsRequest {
}

export interface RekeySecretsRequest__Output {
}
