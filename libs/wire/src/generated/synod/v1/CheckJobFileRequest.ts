// Original file: synod/v1/definition_service.proto


export interface CheckJobFileRequest {
  'text'?: (string) | undefined;
}

export interface CheckJobFileRequest__Output {
  'text': (string);
}
