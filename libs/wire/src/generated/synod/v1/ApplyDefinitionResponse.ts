// Original file: synod/v1/definition_service.proto


export interface ApplyDefinitionResponse {
  'change'?: (string) | undefined;
  'generatedKey'?: (string) | undefined;
}

export interface ApplyDefinitionResponse__Output {
  'change': (string);
  'generatedKey': (string);
}
