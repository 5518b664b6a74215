// Original file: synod/v1/schedule_service.proto

import type { CalendarRow as _synod_v1_CalendarRow, CalendarRow__Output as _synod_v1_CalendarRow__Output } from '../../synod/v1/CalendarRow.js';

export interface GetCalendarResponse {
  'schedules'?: readonly (_synod_v1_CalendarRow)[] | undefined;
  'nextPageToken'?: (string) | undefined;
}

export interface GetCalendarResponse__Output {
  'schedules': (_synod_v1_CalendarRow__Output)[];
  'nextPageToken': (string);
}
