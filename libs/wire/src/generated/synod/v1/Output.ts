// Original file: synod/v1/job.proto

import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';

export interface Output {
  'path'?: (string) | undefined;
  'value'?: (_synod_v1_ValueRef | null) | undefined;
  'isDirectory'?: (boolean) | undefined;
  'executable'?: (boolean) | undefined;
}

export interface Output__Output {
  'path': (string);
  'value': (_synod_v1_ValueRef__Output | null);
  'isDirectory': (boolean);
  'executable': (boolean);
}
