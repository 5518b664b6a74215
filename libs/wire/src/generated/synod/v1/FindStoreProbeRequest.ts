// Original file: synod/v1/paxos_service.proto


export interface FindStoreProbeRequest {
  'clusterId'?: (string) | undefined;
  'groupId'?: (number) | undefined;
  'nodeId'?: (string) | undefined;
  'storageId'?: (string) | undefined;
  'probe'?: (string) | undefined;
}

export interface FindStoreProbeRequest__Output {
  'clusterId': (string);
  'groupId': (number);
  'nodeId': (string);
  'storageId': (string);
  'probe': (string);
}
