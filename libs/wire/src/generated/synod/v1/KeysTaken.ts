// Original file: synod/v1/agent_service.proto


export interface KeysTaken {
  'keys'?: readonly (string)[] | undefined;
}

export interface KeysTaken__Output {
  'keys': (string)[];
}
