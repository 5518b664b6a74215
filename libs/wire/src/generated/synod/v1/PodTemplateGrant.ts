// Original file: synod/v1/agent_service.proto


export interface PodTemplateGrant {
  'name'?: (string) | undefined;
  'queues'?: readonly (string)[] | undefined;
}

export interface PodTemplateGrant__Output {
  'name': (string);
  'queues': (string)[];
}
