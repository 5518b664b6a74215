// Original file: synod/v1/paxos_service.proto


export interface FindStoreProbeResponse {
  'found'?: (boolean) | undefined;
}

export interface FindStoreProbeResponse__Output {
  'found': (boolean);
}
