// Original file: synod/v1/cluster_service.proto


export interface GetStampResponse {
  'stamp'?: (string) | undefined;
}

export interface GetStampResponse__Output {
  'stamp': (string);
}
