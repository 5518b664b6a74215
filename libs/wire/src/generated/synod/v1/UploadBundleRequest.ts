// Original file: synod/v1/bundle_service.proto


export interface UploadBundleRequest {
  'archive'?: (Buffer | Uint8Array | string) | undefined;
}

export interface UploadBundleRequest__Output {
  'archive': (Buffer);
}
