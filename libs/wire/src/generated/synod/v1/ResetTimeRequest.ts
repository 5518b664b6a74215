// Original file: synod/v1/cluster_service.proto


export interface ResetTimeRequest {
}

export interface ResetTimeRequest__Output {
}
