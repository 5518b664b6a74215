// Original file: synod/v1/worker_service.proto

import type { WorkerState as _synod_v1_WorkerState, WorkerState__Output as _synod_v1_WorkerState__Output } from '../../synod/v1/WorkerState.js';
import type { WorkerScheduling as _synod_v1_WorkerScheduling, WorkerScheduling__Output as _synod_v1_WorkerScheduling__Output } from '../../synod/v1/WorkerScheduling.js';
import type { WorkerLoad as _synod_v1_WorkerLoad, WorkerLoad__Output as _synod_v1_WorkerLoad__Output } from '../../synod/v1/WorkerLoad.js';
import type { Long } from '@grpc/proto-loader';

export interface Worker {
  'workerId'?: (string) | undefined;
  'incarnation'?: (number | string | Long) | undefined;
  'state'?: (_synod_v1_WorkerState) | undefined;
  'labels'?: ({[key: string]: string}) | undefined;
  'capacity'?: (number) | undefined;
  'activeAttempts'?: (number) | undefined;
  'runsExec'?: (boolean) | undefined;
  'handlers'?: readonly (string)[] | undefined;
  'version'?: (string) | undefined;
  'host'?: (string) | undefined;
  'coordinatorId'?: (string) | undefined;
  'registeredAtMs'?: (number | string | Long) | undefined;
  'heardAgoMs'?: (number | string | Long) | undefined;
  'runsHttp'?: (boolean) | undefined;
  'scheduling'?: (_synod_v1_WorkerScheduling) | undefined;
  'evictAtMs'?: (number | string | Long) | undefined;
  'schedulingReason'?: (string) | undefined;
  'load'?: (_synod_v1_WorkerLoad | null) | undefined;
  'lostAtMs'?: (number | string | Long) | undefined;
  'movedJobs'?: (number) | undefined;
  'resources'?: ({[key: string]: number | string}) | undefined;
  'heldResources'?: ({[key: string]: number | string}) | undefined;
  'heldSinceMs'?: (number | string | Long) | undefined;
  'heldForJobId'?: (string) | undefined;
  'podTemplates'?: readonly (string)[] | undefined;
  '_heardAgoMs'?: "heardAgoMs" | undefined;
  '_evictAtMs'?: "evictAtMs" | undefined;
  '_lostAtMs'?: "lostAtMs" | undefined;
  '_heldSinceMs'?: "heldSinceMs" | undefined;
  '_heldForJobId'?: "heldForJobId" | undefined;
}

export interface Worker__Output {
  'workerId': (string);
  'incarnation': (string);
  'state': (_synod_v1_WorkerState__Output);
  'labels': ({[key: string]: string});
  'capacity': (number);
  'activeAttempts': (number);
  'runsExec': (boolean);
  'handlers': (string)[];
  'version': (string);
  'host': (string);
  'coordinatorId': (string);
  'registeredAtMs': (string);
  'heardAgoMs'?: (string);
  'runsHttp': (boolean);
  'scheduling': (_synod_v1_WorkerScheduling__Output);
  'evictAtMs'?: (string);
  'schedulingReason': (string);
  'load': (_synod_v1_WorkerLoad__Output | null);
  'lostAtMs'?: (string);
  'movedJobs': (number);
  'resources': ({[key: string]: number});
  'heldResources': ({[key: string]: number});
  'heldSinceMs'?: (string);
  'heldForJobId'?: (string);
  'podTemplates': (string)[];
  '_heardAgoMs'?: "heardAgoMs";
  '_evictAtMs'?: "evictAtMs";
  '_lostAtMs'?: "lostAtMs";
  '_heldSinceMs'?: "heldSinceMs";
  '_heldForJobId'?: "heldForJobId";
}
