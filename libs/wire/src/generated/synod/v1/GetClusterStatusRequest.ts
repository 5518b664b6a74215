// Original file: synod/v1/cluster_service.proto


export interface GetClusterStatusRequest {
  'brief'?: (boolean) | undefined;
}

export interface GetClusterStatusRequest__Output {
  'brief': (boolean);
}
