// Original file: synod/v1/job.proto


export interface HandlerTask {
  'handler'?: (string) | undefined;
  'payload'?: (Buffer | Uint8Array | string) | undefined;
  'secretPayload'?: (boolean) | undefined;
}

export interface HandlerTask__Output {
  'handler': (string);
  'payload': (Buffer);
  'secretPayload': (boolean);
}
