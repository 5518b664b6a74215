// Original file: synod/v1/bundle_service.proto


export interface DownloadBundleResponse {
  'archive'?: (Buffer | Uint8Array | string) | undefined;
}

export interface DownloadBundleResponse__Output {
  'archive': (Buffer);
}
