// Original file: synod/v1/job.proto


export interface Mount {
  'source'?: (string) | undefined;
  'target'?: (string) | undefined;
  'readOnly'?: (boolean) | undefined;
}

export interface Mount__Output {
  'source': (string);
  'target': (string);
  'readOnly': (boolean);
}
