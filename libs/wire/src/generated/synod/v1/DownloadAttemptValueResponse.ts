// Original file: synod/v1/value_service.proto


export interface DownloadAttemptValueResponse {
  'data'?: (Buffer | Uint8Array | string) | undefined;
}

export interface DownloadAttemptValueResponse__Output {
  'data': (Buffer);
}
