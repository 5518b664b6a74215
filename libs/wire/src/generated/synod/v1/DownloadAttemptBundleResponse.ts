// Original file: synod/v1/bundle_service.proto


export interface DownloadAttemptBundleResponse {
  'archive'?: (Buffer | Uint8Array | string) | undefined;
}

export interface DownloadAttemptBundleResponse__Output {
  'archive': (Buffer);
}
