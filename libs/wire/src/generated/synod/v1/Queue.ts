// Original file: synod/v1/queue_service.proto

import type { QueueSettings as _synod_v1_QueueSettings, QueueSettings__Output as _synod_v1_QueueSettings__Output } from '../../synod/v1/QueueSettings.js';
import type { Long } from '@grpc/proto-loader';

export interface Queue {
  'queue'?: (string) | undefined;
  'settings'?: (_synod_v1_QueueSettings | null) | undefined;
  'paused'?: (boolean) | undefined;
  'pauseReason'?: (string) | undefined;
  'revision'?: (number | string | Long) | undefined;
  'waiting'?: (number) | undefined;
  'ready'?: (number) | undefined;
  'running'?: (number) | undefined;
  'deadLetters'?: (number) | undefined;
  'waitingForKey'?: (number) | undefined;
  'tokens'?: (number) | undefined;
  'nextTokenMs'?: (number | string | Long) | undefined;
  'oldestReadyMs'?: (number | string | Long) | undefined;
  'unfinished'?: (number) | undefined;
  'share'?: (number | string) | undefined;
  'fairShare'?: (number | string) | undefined;
  'jobsToReindex'?: (number) | undefined;
  'set'?: (string) | undefined;
  'pausedUntilMs'?: (number | string | Long) | undefined;
  'keptSucceeded'?: (number) | undefined;
  'keptFailed'?: (number) | undefined;
  'readyWithPriority'?: (number) | undefined;
  'readyByPriority'?: ({[key: string]: number}) | undefined;
  'windowEndMs'?: (number | string | Long) | undefined;
  'limits'?: readonly (string)[] | undefined;
  '_tokens'?: "tokens" | undefined;
  '_nextTokenMs'?: "nextTokenMs" | undefined;
  '_oldestReadyMs'?: "oldestReadyMs" | undefined;
  '_unfinished'?: "unfinished" | undefined;
  '_share'?: "share" | undefined;
  '_fairShare'?: "fairShare" | undefined;
  '_jobsToReindex'?: "jobsToReindex" | undefined;
  '_set'?: "set" | undefined;
  '_pausedUntilMs'?: "pausedUntilMs" | undefined;
  '_keptSucceeded'?: "keptSucceeded" | undefined;
  '_keptFailed'?: "keptFailed" | undefined;
  '_readyWithPriority'?: "readyWithPriority" | undefined;
  '_windowEndMs'?: "windowEndMs" | undefined;
}

export interface Queue__Output {
  'queue': (string);
  'settings': (_synod_v1_QueueSettings__Output | null);
  'paused': (boolean);
  'pauseReason': (string);
  'revision': (string);
  'waiting': (number);
  'ready': (number);
  'running': (number);
  'deadLetters': (number);
  'waitingForKey': (number);
  'tokens'?: (number);
  'nextTokenMs'?: (string);
  'oldestReadyMs'?: (string);
  'unfinished'?: (number);
  'share'?: (number);
  'fairShare'?: (number);
  'jobsToReindex'?: (number);
  'set'?: (string);
  'pausedUntilMs'?: (string);
  'keptSucceeded'?: (number);
  'keptFailed'?: (number);
  'readyWithPriority'?: (number);
  'readyByPriority': ({[key: string]: number});
  'windowEndMs'?: (string);
  'limits': (string)[];
  '_tokens'?: "tokens";
  '_nextTokenMs'?: "nextTokenMs";
  '_oldestReadyMs'?: "oldestReadyMs";
  '_unfinished'?: "unfinished";
  '_share'?: "share";
  '_fairShare'?: "fairShare";
  '_jobsToReindex'?: "jobsToReindex";
  '_set'?: "set";
  '_pausedUntilMs'?: "pausedUntilMs";
  '_keptSucceeded'?: "keptSucceeded";
  '_keptFailed'?: "keptFailed";
  '_readyWithPriority'?: "readyWithPriority";
  '_windowEndMs'?: "windowEndMs";
}
