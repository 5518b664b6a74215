// Original file: synod/v1/agent_service.proto


export interface Resize {
  'capacity'?: (number) | undefined;
}

export interface Resize__Output {
  'capacity': (number);
}
