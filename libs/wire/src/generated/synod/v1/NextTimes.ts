// Original file: synod/v1/definition_service.proto

import type { Long } from '@grpc/proto-loader';

export interface NextTimes {
  'nominalMs'?: readonly (number | string | Long)[] | undefined;
  'timeZone'?: (string) | undefined;
  'paused'?: (boolean) | undefined;
}

export interface NextTimes__Output {
  'nominalMs': (string)[];
  'timeZone': (string);
  'paused': (boolean);
}
