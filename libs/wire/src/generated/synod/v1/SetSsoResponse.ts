// Original file: synod/v1/sso_service.proto


export interface SetSsoResponse {
  'endedSessions'?: (number) | undefined;
  'removedProviders'?: readonly (string)[] | undefined;
  'warnings'?: readonly (string)[] | undefined;
}

export interface SetSsoResponse__Output {
  'endedSessions': (number);
  'removedProviders': (string)[];
  'warnings': (string)[];
}
