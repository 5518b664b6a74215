// Original file: synod/v1/schedule_service.proto

import type { RecentRuns as _synod_v1_RecentRuns, RecentRuns__Output as _synod_v1_RecentRuns__Output } from '../../synod/v1/RecentRuns.js';

export interface GetRecentRunsResponse {
  'schedules'?: readonly (_synod_v1_RecentRuns)[] | undefined;
}

export interface GetRecentRunsResponse__Output {
  'schedules': (_synod_v1_RecentRuns__Output)[];
}
