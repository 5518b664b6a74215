// Original file: synod/v1/value_service.proto


export interface AdoptValueStoreRequest {
}

export interface AdoptValueStoreRequest__Output {
}
