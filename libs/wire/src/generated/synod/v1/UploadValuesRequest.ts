// Original file: synod/v1/value_service.proto


export interface UploadValuesRequest {
  'values'?: readonly (Buffer | Uint8Array | string)[] | undefined;
}

export interface UploadValuesRequest__Output {
  'values': (Buffer)[];
}
