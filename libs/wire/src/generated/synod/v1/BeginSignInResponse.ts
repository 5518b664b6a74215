// Original file: synod/v1/sso_service.proto


export interface BeginSignInResponse {
  'url'?: (string) | undefined;
  'handle'?: (string) | undefined;
  'userCode'?: (string) | undefined;
  'pollIntervalMs'?: (number) | undefined;
}

export interface BeginSignInResponse__Output {
  'url': (string);
  'handle': (string);
  'userCode': (string);
  'pollIntervalMs': (number);
}
