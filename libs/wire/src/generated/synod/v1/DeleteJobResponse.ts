// Original file: synod/v1/job_service.proto


export interface DeleteJobResponse {
  'parent'?: (string) | undefined;
  '_parent'?: "parent" | undefined;
}

export interface DeleteJobResponse__Output {
  'parent'?: (string);
  '_parent'?: "parent";
}
