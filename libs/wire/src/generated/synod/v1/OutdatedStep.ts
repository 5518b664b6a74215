// Original file: synod/v1/job_service.proto


export interface OutdatedStep {
  'step'?: (string) | undefined;
  'reason'?: (string) | undefined;
}

export interface OutdatedStep__Output {
  'step': (string);
  'reason': (string);
}
