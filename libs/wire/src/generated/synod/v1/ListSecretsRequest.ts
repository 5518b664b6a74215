// Original file: synod/v1/secret_service.proto


export interface ListSecretsRequest {
}

export interface ListSecretsRequest__Output {
}
