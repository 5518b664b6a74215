// Original file: synod/v1/access_service.proto


export interface BootstrapTokenRequest {
  'proof'?: (string) | undefined;
}

export interface BootstrapTokenRequest__Output {
  'proof': (string);
}
