// Original file: synod/v1/sso_service.proto


export interface RevokeSessionsResponse {
  'endedSessions'?: (number) | undefined;
}

export interface RevokeSessionsResponse__Output {
  'endedSessions': (number);
}
