// Original file: synod/v1/definition_service.proto


export interface JobFileProblem {
  'line'?: (number) | undefined;
  'message'?: (string) | undefined;
  '_line'?: "line" | undefined;
}

export interface JobFileProblem__Output {
  'line'?: (number);
  'message': (string);
  '_line'?: "line";
}
