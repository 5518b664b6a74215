// Original file: synod/v1/paxos_service.proto


export interface FetchWebhookRefusalsRequest {
  'clusterId'?: (string) | undefined;
  'groupId'?: (number) | undefined;
  'nodeId'?: (string) | undefined;
  'storageId'?: (string) | undefined;
  'scheduleId'?: (string) | undefined;
}

export interface FetchWebhookRefusalsRequest__Output {
  'clusterId': (string);
  'groupId': (number);
  'nodeId': (string);
  'storageId': (string);
  'scheduleId': (string);
}
