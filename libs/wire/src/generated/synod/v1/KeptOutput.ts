// Original file: synod/v1/job_service.proto


export interface KeptOutput {
  'attempt'?: (number) | undefined;
  'stdout'?: (Buffer | Uint8Array | string) | undefined;
  'stderr'?: (Buffer | Uint8Array | string) | undefined;
}

export interface KeptOutput__Output {
  'attempt': (number);
  'stdout': (Buffer);
  'stderr': (Buffer);
}
