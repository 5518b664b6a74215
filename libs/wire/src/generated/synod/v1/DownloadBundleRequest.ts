// Original file: synod/v1/bundle_service.proto


export interface DownloadBundleRequest {
  'sha256'?: (string) | undefined;
}

export interface DownloadBundleRequest__Output {
  'sha256': (string);
}
