// Original file: synod/v1/job_service.proto

import type { Rejection as _synod_v1_Rejection, Rejection__Output as _synod_v1_Rejection__Output } from '../../synod/v1/Rejection.js';

export interface WorkerSearch {
  'online'?: (number) | undefined;
  'fitting'?: (number) | undefined;
  'room'?: (number) | undefined;
  'rejections'?: readonly (_synod_v1_Rejection)[] | undefined;
}

export interface WorkerSearch__Output {
  'online': (number);
  'fitting': (number);
  'room': (number);
  'rejections': (_synod_v1_Rejection__Output)[];
}
