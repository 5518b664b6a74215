import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { runToWire } from '@synod/contracts';
import type { CalendarQuery } from '@synod/contracts';
import { MAX_KEPT_DECISIONS } from '@synod/jobs';
import type { ScheduleRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { writeFiringDecision } from '@synod/wire';
import type { WireCalendarRowInput, WireGetCalendarResponseInput, WirePastTimeInput } from '@synod/wire';
import { maySeeSpec, scheduleFor } from '../../api/access/caller.js';
import type { ScheduleTimes } from './schedule-times.js';
import type { RpcContext } from '../../api/rpc-context.js';

interface CalendarModules extends Pick<RpcContext, 'view' | 'findJob'> {
  readonly times: ScheduleTimes;
}

const PAGE_SCHEDULES = 100;
const MAX_UPCOMING_TIMES = 200;

/** Returns the outcomes of past scheduled runs and the times of upcoming runs, for one schedule or a page of them. */
export async function calendar(
  modules: CalendarModules,
  query: CalendarQuery,
  call: CallContext,
): Promise<WireGetCalendarResponseInput> {
  const { scheduleId, afterScheduleId } = query;
  if (scheduleId !== '') {
    const record = scheduleFor(call, modules.view, scheduleId);
    return { schedules: [await rowOf(modules, record, query)] };
  }
  const found = modules.view.listSchedules(afterScheduleId, PAGE_SCHEDULES + 1);
  const page = found.slice(0, PAGE_SCHEDULES);
  const schedules: WireCalendarRowInput[] = [];
  for (const record of page.filter(({ spec }) => maySeeSpec(call, spec.job))) {
    schedules.push(await rowOf(modules, record, query));
    await yieldToEventLoop();
  }
  return { schedules, nextPageToken: found.length > page.length ? page.at(-1)?.scheduleId : '' };
}

async function rowOf(
  modules: CalendarModules,
  record: ScheduleRecord,
  { fromMs, toMs }: CalendarQuery,
): Promise<WireCalendarRowInput> {
  const { scheduleId, ledger, paused, decidedThroughMs } = record;
  const past: WirePastTimeInput[] = [];
  const within = ledger.filter((decision) => decision.throughMs >= fromMs && decision.fromMs < toMs);
  for (const decision of within.sort((left, right) => left.fromMs - right.fromMs)) {
    const job = decision.jobId === undefined ? undefined : await modules.findJob(decision.jobId);
    const run = job && runToWire(job);
    past.push({
      decision: writeFiringDecision(decision),
      jobState: run?.state,
      allowedFailures: run?.allowedFailures,
      turn: run?.turn,
    });
  }
  const nominal = modules.times.of(record);
  const comingMs: number[] = [];
  let nextMs = paused ? Infinity : (nominal.next(Math.max(fromMs - 1, decidedThroughMs)) ?? Infinity);
  for (; nextMs < toMs && comingMs.length < MAX_UPCOMING_TIMES; nextMs = nominal.next(nextMs) ?? Infinity)
    comingMs.push(nextMs);
  const oldestMs = ledger.find(({ origin }) => origin === 'timer')?.fromMs ?? decidedThroughMs;
  return {
    scheduleId,
    past,
    comingMs,
    moreComing: nextMs < toMs,
    knownFromMs: ledger.length < MAX_KEPT_DECISIONS ? undefined : oldestMs,
  };
}
