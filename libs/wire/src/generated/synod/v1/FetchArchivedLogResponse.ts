// Original file: synod/v1/paxos_service.proto

import type { GetJobLogsResponse as _synod_v1_GetJobLogsResponse, GetJobLogsResponse__Output as _synod_v1_GetJobLogsResponse__Output } from '../../synod/v1/GetJobLogsResponse.js';

export interface FetchArchivedLogResponse {
  'chunk'?: (_synod_v1_GetJobLogsResponse | null) | undefined;
  'complete'?: (boolean) | undefined;
}

export interface FetchArchivedLogResponse__Output {
  'chunk': (_synod_v1_GetJobLogsResponse__Output | null);
  'complete': (boolean);
}
