// Original file: synod/v1/value_service.proto

import type { UploadValueResponse as _synod_v1_UploadValueResponse, UploadValueResponse__Output as _synod_v1_UploadValueResponse__Output } from '../../synod/v1/UploadValueResponse.js';

export interface UploadValuesResponse {
  'values'?: readonly (_synod_v1_UploadValueResponse)[] | undefined;
}

export interface UploadValuesResponse__Output {
  'values': (_synod_v1_UploadValueResponse__Output)[];
}
