import { scheduleIdFromWire } from '@synod/contracts';
import { addDays, datesFrom, utcDateAt } from '@synod/jobs';
import type { JobSpec } from '@synod/jobs';
import { unary } from '@synod/rpc';
import { maySeeSpec, scheduleFor } from '../../api/access/caller.js';
import { READ } from '../../api/access/permissions.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { frequencyOf } from './day-times.js';
import { dependentRuns } from './dependent-runs.js';
import type { UsedDaysQuery } from './dependent-runs.js';
import { downstreamModules } from './downstream-modules.js';
import type { DownstreamSources } from './downstream-modules.js';
import { countOutdated, MAX_COUNTED_DAYS } from './downstream.js';
import { dateOfRequest, invalidField } from './requested-dates.js';
import { mayReadSchedule } from './hidden-schedules.js';
import { RunReader } from './run-reader.js';
import type { RunSources } from './run-reader.js';
import { ScheduleTimes } from './schedule-times.js';

type Modules = Pick<RpcContext, 'view' | 'reads'> &
  RunSources &
  Pick<DownstreamSources, 'timeSlices'> & { readonly wallMs: () => number };

/** The RPC that says what depends on a schedule. */
export function dependentsRpcs(modules: Modules) {
  const { view, reads, wallMs } = modules;
  const sources = { ...modules, times: new ScheduleTimes(view) };
  return defineRpcs({
    getDependents: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/schedules/{scheduleId}/dependents',
        tag: 'schedules',
        summary: 'List the schedules that wait for a schedule, and their runs that have used its days',
        inPath: ['scheduleId'],
        inQuery: ['from', 'through'],
        problems: [404],
      },
      handler: unary(async (request, call) => {
        const scheduleId = scheduleIdFromWire(request);
        await reads.pass(leaderWaitMs(call.remainingMs));
        const schedule = scheduleFor(call, view, scheduleId);
        const isVisible = (spec: JobSpec) => maySeeSpec(call, spec);
        const allIds = view.dependentsOf(scheduleId);
        const scheduleIds = allIds.filter((id) => mayReadSchedule(view, call, id));
        // The refusal to delete the schedule counts the hidden dependents too.
        const hiddenSchedules = allIds.length - scheduleIds.length;
        const schedules = { scheduleIds, ...(hiddenSchedules > 0 && { hiddenSchedules }) };
        if (request.from === '' && request.through === '') return schedules;

        const from = dateOfRequest(schedule, 'from', request.from);
        const through = request.through === '' ? from : dateOfRequest(schedule, 'through', request.through);
        if (through < from) throw invalidField('through', 'is before the first day');
        const hasSeveralTimes = (id: string, date: string) => {
          const dependent = view.schedule(id);
          const runsSeveralTimes = dependent !== undefined && frequencyOf(dependent.spec) !== 'daily';
          return runsSeveralTimes || view.scheduleDay(id, date).openTimes !== undefined;
        };
        const search = downstreamModules(sources, call);
        const query = { scheduleId, from, through, nowMs: wallMs(), isVisible, hasSeveralTimes, pace: search.pace };
        const dates = scheduleIds.length === 0 ? [] : countedDates(query);
        const outdated = await countOutdated(search, scheduleId, dates);
        const used = await dependentRuns(new RunReader(modules), scheduleIds, query);
        return { ...schedules, ...used, downstreamRuns: outdated === 0 ? undefined : outdated };
      }),
    },
  });
}

/** Returns the last days of the query that have begun somewhere. The query itself may span thousands of years. */
function countedDates({ from, through, nowMs }: UsedDaysQuery): readonly string[] {
  const tomorrow = addDays(utcDateAt(nowMs), 1);
  const last = from <= tomorrow && tomorrow < through ? tomorrow : through;
  const earliest = addDays(last, -MAX_COUNTED_DAYS);
  return datesFrom(from > earliest ? from : earliest, last);
}
