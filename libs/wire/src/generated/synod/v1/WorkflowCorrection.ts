// Original file: synod/v1/job_service.proto


export interface WorkflowCorrection {
  'retriedSteps'?: readonly (string)[] | undefined;
  'keptSteps'?: readonly (string)[] | undefined;
}

export interface WorkflowCorrection__Output {
  'retriedSteps': (string)[];
  'keptSteps': (string)[];
}
