// Original file: synod/v1/job_service.proto


export interface CancelJobResponse {
  'alreadyFinal'?: (boolean) | undefined;
  'endedWaits'?: (boolean) | undefined;
  '_endedWaits'?: "endedWaits" | undefined;
}

export interface CancelJobResponse__Output {
  'alreadyFinal': (boolean);
  'endedWaits'?: (boolean);
  '_endedWaits'?: "endedWaits";
}
