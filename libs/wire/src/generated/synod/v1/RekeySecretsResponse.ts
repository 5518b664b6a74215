// Original file: synod/v1/secret_service.proto


export interface RekeySecretsResponse {
  'keyFingerprint'?: (string) | undefined;
  'rekeyed'?: (number) | undefined;
  'warnings'?: readonly (string)[] | undefined;
}

export interface RekeySecretsResponse__Output {
  'keyFingerprint': (string);
  'rekeyed': (number);
  'warnings': (string)[];
}
