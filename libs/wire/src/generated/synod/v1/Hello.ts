// Original file: synod/v1/agent_service.proto

import type { AttemptRef as _synod_v1_AttemptRef, AttemptRef__Output as _synod_v1_AttemptRef__Output } from '../../synod/v1/AttemptRef.js';
import type { StoppedHandler as _synod_v1_StoppedHandler, StoppedHandler__Output as _synod_v1_StoppedHandler__Output } from '../../synod/v1/StoppedHandler.js';
import type { KeepPolicy as _synod_v1_KeepPolicy, KeepPolicy__Output as _synod_v1_KeepPolicy__Output } from '../../synod/v1/KeepPolicy.js';
import type { Draining as _synod_v1_Draining, Draining__Output as _synod_v1_Draining__Output } from '../../synod/v1/Draining.js';
import type { PodLauncher as _synod_v1_PodLauncher, PodLauncher__Output as _synod_v1_PodLauncher__Output } from '../../synod/v1/PodLauncher.js';
import type { Long } from '@grpc/proto-loader';

export interface Hello {
  'workerId'?: (string) | undefined;
  'incarnation'?: (number | string | Long) | undefined;
  'labels'?: ({[key: string]: string}) | undefined;
  'capacity'?: (number) | undefined;
  'runsExec'?: (boolean) | undefined;
  'handlers'?: readonly (string)[] | undefined;
  'version'?: (string) | undefined;
  'host'?: (string) | undefined;
  'held'?: readonly (_synod_v1_AttemptRef)[] | undefined;
  'runsHttp'?: (boolean) | undefined;
  'servedClusterId'?: (string) | undefined;
  'servedToken'?: (number | string | Long) | undefined;
  'servedBase'?: (number | string | Long) | undefined;
  'runsParts'?: (boolean) | undefined;
  'resources'?: ({[key: string]: number | string}) | undefined;
  'features'?: readonly (string)[] | undefined;
  'assistsCopies'?: (boolean) | undefined;
  'welcomeTimeoutMs'?: (number) | undefined;
  'stoppedHandlers'?: readonly (_synod_v1_StoppedHandler)[] | undefined;
  'watchedQueue'?: (string) | undefined;
  'keep'?: (_synod_v1_KeepPolicy | null) | undefined;
  'draining'?: (_synod_v1_Draining | null) | undefined;
  'launcher'?: (_synod_v1_PodLauncher | null) | undefined;
  '_watchedQueue'?: "watchedQueue" | undefined;
}

export interface Hello__Output {
  'workerId': (string);
  'incarnation': (string);
  'labels': ({[key: string]: string});
  'capacity': (number);
  'runsExec': (boolean);
  'handlers': (string)[];
  'version': (string);
  'host': (string);
  'held': (_synod_v1_AttemptRef__Output)[];
  'runsHttp': (boolean);
  'servedClusterId': (string);
  'servedToken': (string);
  'servedBase': (string);
  'runsParts': (boolean);
  'resources': ({[key: string]: number});
  'features': (string)[];
  'assistsCopies': (boolean);
  'welcomeTimeoutMs': (number);
  'stoppedHandlers': (_synod_v1_StoppedHandler__Output)[];
  'watchedQueue'?: (string);
  'keep': (_synod_v1_KeepPolicy__Output | null);
  'draining': (_synod_v1_Draining__Output | null);
  'launcher': (_synod_v1_PodLauncher__Output | null);
  '_watchedQueue'?: "watchedQueue";
}
