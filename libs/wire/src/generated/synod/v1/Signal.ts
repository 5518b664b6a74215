// Original file: synod/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface Signal {
  'rejected'?: (boolean) | undefined;
  'data'?: (string) | undefined;
  'reason'?: (string) | undefined;
  'principal'?: (string) | undefined;
  'sender'?: (string) | undefined;
  'atMs'?: (number | string | Long) | undefined;
}

export interface Signal__Output {
  'rejected': (boolean);
  'data': (string);
  'reason': (string);
  'principal': (string);
  'sender': (string);
  'atMs': (string);
}
