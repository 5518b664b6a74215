// Original file: synod/v1/definition_service.proto


export interface PruneDefinitionResponse {
  'change'?: (string) | undefined;
}

export interface PruneDefinitionResponse__Output {
  'change': (string);
}
