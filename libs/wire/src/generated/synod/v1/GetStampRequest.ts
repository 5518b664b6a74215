// Original file: synod/v1/cluster_service.proto


export interface GetStampRequest {
}

export interface GetStampRequest__Output {
}
