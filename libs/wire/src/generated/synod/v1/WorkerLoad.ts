// Original file: synod/v1/worker_service.proto

import type { Long } from '@grpc/proto-loader';

export interface WorkerLoad {
  'running'?: (number) | undefined;
  'loadPerProcessor'?: (number | string) | undefined;
  'freeMemoryBytes'?: (number | string | Long) | undefined;
  'templateProblems'?: ({[key: string]: string}) | undefined;
}

export interface WorkerLoad__Output {
  'running': (number);
  'loadPerProcessor': (number);
  'freeMemoryBytes': (string);
  'templateProblems': ({[key: string]: string});
}
