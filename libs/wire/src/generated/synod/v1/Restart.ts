// Original file: synod/v1/agent_service.proto


export interface Restart {
  'payload'?: (Buffer | Uint8Array | string) | undefined;
}

export interface Restart__Output {
  'payload': (Buffer);
}
