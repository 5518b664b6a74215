// Original file: synod/v1/job.proto

import type { StatusRange as _synod_v1_StatusRange, StatusRange__Output as _synod_v1_StatusRange__Output } from '../../synod/v1/StatusRange.js';

export interface HttpTask {
  'method'?: (string) | undefined;
  'url'?: (string) | undefined;
  'headers'?: ({[key: string]: string}) | undefined;
  'body'?: (Buffer | Uint8Array | string) | undefined;
  'expectedStatuses'?: readonly (_synod_v1_StatusRange)[] | undefined;
  'requestTimeoutMs'?: (number) | undefined;
  'maxRedirects'?: (number) | undefined;
  'secrets'?: ({[key: string]: string}) | undefined;
  'secretHeaders'?: readonly (string)[] | undefined;
  'secretBody'?: (boolean) | undefined;
  'maxSnoozes'?: (number) | undefined;
}

export interface HttpTask__Output {
  'method': (string);
  'url': (string);
  'headers': ({[key: string]: string});
  'body': (Buffer);
  'expectedStatuses': (_synod_v1_StatusRange__Output)[];
  'requestTimeoutMs': (number);
  'maxRedirects': (number);
  'secrets': ({[key: string]: string});
  'secretHeaders': (string)[];
  'secretBody': (boolean);
  'maxSnoozes': (number);
}
