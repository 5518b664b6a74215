// Original file: synod/v1/paxos_service.proto

import type { ArchivedLog as _synod_v1_ArchivedLog, ArchivedLog__Output as _synod_v1_ArchivedLog__Output } from '../../synod/v1/ArchivedLog.js';

export interface WatchArchivedLogsResponse {
  'logs'?: readonly (_synod_v1_ArchivedLog)[] | undefined;
  'backlog'?: (boolean) | undefined;
}

export interface WatchArchivedLogsResponse__Output {
  'logs': (_synod_v1_ArchivedLog__Output)[];
  'backlog': (boolean);
}
