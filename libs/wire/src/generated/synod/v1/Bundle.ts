// Original file: synod/v1/job.proto


export interface Bundle {
  'sha256'?: (string) | undefined;
  'paths'?: readonly (string)[] | undefined;
}

export interface Bundle__Output {
  'sha256': (string);
  'paths': (string)[];
}
