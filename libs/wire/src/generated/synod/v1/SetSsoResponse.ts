// Original file: synod/v1/sso_service.proto


export interface SetSsoResponse {
  'endedSessions'?: (number) | undefined;
}

export interface SetSsoResponse__Output {
  'endedSessions': (number);
}
