import { scheduleIdFromWire } from '@synod/contracts';
import { addDays } from '@synod/jobs';
import type { ScheduleRecord } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { WireListScheduleDaysRequest } from '@synod/wire';
import { scheduleFor } from '../../../api/access/caller.js';
import { READ } from '../../../api/access/permissions.js';
import { leaderWaitMs } from '../../../api/rpc-context.js';
import type { RpcContext } from '../../../api/rpc-context.js';
import { defineRpcs } from '../../../api/rpc.js';
import { dateOfRequest, invalidField } from '../requested-dates.js';
import { runArchive } from '../run-archive.js';
import type { RunArchiveSources } from '../run-archive.js';
import { datesOf } from '../run-dates.js';
import { ScheduleTimes } from '../schedule-times.js';
import { listDays } from './list-days.js';

type Modules = Pick<RpcContext, 'view' | 'reads'> & RunArchiveSources & { readonly wallMs: () => number };

const DEFAULT_DAYS_BACK = 30;
const MAX_DAYS_BETWEEN = 400;

/** The RPC that says how the times of a schedule stand, day by day. */
export function daysRpcs(modules: Modules) {
  const { view, reads, wallMs } = modules;
  const scheduleTimes = new ScheduleTimes(view);
  return defineRpcs({
    listScheduleDays: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/schedules/{scheduleId}/days',
        tag: 'schedules',
        summary: 'List how the times of a schedule stand, day by day',
        inPath: ['scheduleId'],
        inQuery: ['from', 'through'],
        problems: [404],
      },
      handler: unary(async (request, call) => {
        const scheduleId = scheduleIdFromWire(request);
        await reads.pass(leaderWaitMs(call.remainingMs));
        const schedule = scheduleFor(call, view, scheduleId);
        const nowMs = wallMs();
        const dates = requestedDates(schedule, request, nowMs);
        const archive = runArchive(modules, schedule, call);
        return listDays({ view, call, schedule, scheduleTimes, nowMs, archive }, dates);
      }),
    },
  });
}

/** Returns the days that the request asks for, earliest first. Throws `invalidRequest`. */
function requestedDates(schedule: ScheduleRecord, request: WireListScheduleDaysRequest, nowMs: number): string[] {
  const [today = ''] = datesOf(schedule, [nowMs]);
  const through = request.through === '' ? today : dateOfRequest(schedule, 'through', request.through);
  const from =
    request.from === '' ? addDays(through, -DEFAULT_DAYS_BACK) : dateOfRequest(schedule, 'from', request.from);
  if (through < from) throw invalidField('from', `is after the last day, ${through}`);
  if (from < addDays(through, -MAX_DAYS_BETWEEN)) {
    throw invalidField(
      'from',
      `is more than ${MAX_DAYS_BETWEEN} days before the last day, ${through}: ask for fewer days`,
    );
  }
  const dates = [through];
  for (let date = through; date > from; dates.push(date)) date = addDays(date, -1);
  return dates.reverse();
}
