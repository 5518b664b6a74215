// Original file: synod/v1/access_service.proto

import type { AccessMode as _synod_v1_AccessMode, AccessMode__Output as _synod_v1_AccessMode__Output } from '../../synod/v1/AccessMode.js';
import type { RefusedCaller as _synod_v1_RefusedCaller, RefusedCaller__Output as _synod_v1_RefusedCaller__Output } from '../../synod/v1/RefusedCaller.js';

export interface GetAccessReportResponse {
  'access'?: (_synod_v1_AccessMode) | undefined;
  'refused'?: readonly (_synod_v1_RefusedCaller)[] | undefined;
  'obstacles'?: readonly (string)[] | undefined;
  'unreachable'?: readonly (string)[] | undefined;
}

export interface GetAccessReportResponse__Output {
  'access': (_synod_v1_AccessMode__Output);
  'refused': (_synod_v1_RefusedCaller__Output)[];
  'obstacles': (string)[];
  'unreachable': (string)[];
}
