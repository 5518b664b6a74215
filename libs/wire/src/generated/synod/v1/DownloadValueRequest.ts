// Original file: synod/v1/value_service.proto


export interface DownloadValueRequest {
  'jobId'?: (string) | undefined;
  'scheduleId'?: (string) | undefined;
  'sha256'?: (string) | undefined;
}

export interface DownloadValueRequest__Output {
  'jobId': (string);
  'scheduleId': (string);
  'sha256': (string);
}
