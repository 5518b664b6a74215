// Original file: synod/v1/cluster_service.proto


export interface GetMemberStatusRequest {
  'brief'?: (boolean) | undefined;
}

export interface GetMemberStatusRequest__Output {
  'brief': (boolean);
}
