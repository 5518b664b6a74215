// Original file: synod/v1/paxos_service.proto


export interface WatchArchivedLogsRequest {
  'clusterId'?: (string) | undefined;
  'groupId'?: (number) | undefined;
  'nodeId'?: (string) | undefined;
  'storageId'?: (string) | undefined;
}

export interface WatchArchivedLogsRequest__Output {
  'clusterId': (string);
  'groupId': (number);
  'nodeId': (string);
  'storageId': (string);
}
