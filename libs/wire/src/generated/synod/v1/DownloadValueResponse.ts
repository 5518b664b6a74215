// Original file: synod/v1/value_service.proto


export interface DownloadValueResponse {
  'data'?: (Buffer | Uint8Array | string) | undefined;
}

export interface DownloadValueResponse__Output {
  'data': (Buffer);
}
