import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  backfillScheduleFromWire,
  calendarFromWire,
  deleteScheduleFromWire,
  firingOutcomes,
  leadingPage,
  listSchedulesFromWire,
  pauseScheduleFromWire,
  previewScheduleFromWire,
  RequestRefusedError,
  roomWarningOf,
  scheduleIdFromWire,
  scheduleToWire,
  triggerScheduleFromWire,
} from '@synod/contracts';
import type { PreviewQuery } from '@synod/contracts';
import { WorkingDays } from '@synod/cron';
import { estimateBytes } from '@synod/jobs';
import type { Command, CommandReply, ScheduleRecord } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireScheduleInput, WireWebhookRefusalsInput } from '@synod/wire';
import { checkRole, checkSpec, maySeeSpec, scheduleFor } from '../../api/access/caller.js';
import { READ, SUBMIT, TRIGGER } from '../../api/access/permissions.js';
import { time } from '../../api/http/query-time.js';
import { expectReply, leaderWaitMs, patienceOf } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { showValuesOfSchedule } from '../../api/shown-values.js';
import type { WorkingMemory } from '../../kernel/memory/working-memory.js';
import { keyOfFirstAnswer, noteGeneratedKey } from '../writes/index.js';
import { backfill } from './backfill.js';
import { calendar } from './calendar.js';
import { downstreamModules } from './downstream-modules.js';
import type { DownstreamSources } from './downstream-modules.js';
import { findSchedules } from './find-schedules.js';
import { BackfillOvertakenError } from './fire-backfill.js';
import { replyForCaller } from './hidden-schedules.js';
import { KeyedLock } from './keyed-lock.js';
import { nextTimes } from './next-times.js';
import { refuseDroppedFields } from './older-edits.js';
import { runArchive } from './run-archive.js';
import type { RunArchiveSources } from './run-archive.js';
import { ScheduleTimes } from './schedule-times.js';
import { requireTiming, timesOfRequest, timingOfRecord } from './schedule-timing.js';
import { setScheduleCommand } from './set-schedule.js';
import { trigger } from './trigger.js';
import type { TriggerModules } from './trigger.js';
import { triggerWarnings } from './trigger-warnings.js';
import { requireWorkdays, workdaysRpcs } from './workdays-rpcs.js';
import { proposeUnlessWaitsBreak } from './upstream-checks.js';
import { strandingWarnings } from './waits/stranded-runs.js';
import { backfillValueWarnings } from './waits/uncounted-runs.js';
import { wholeDayWarnings } from './waits/whole-day-waits.js';
import { runInSlices } from '../../kernel/slices.js';

interface Modules extends ScheduleRpcModules {
  readonly times: ScheduleTimes;
}

/** Returns the requests that a schedule's webhook has refused on any coordinator, or undefined if there are none. */
export type GatherWebhookRefusals = (
  scheduleId: string,
  readPoint: () => Promise<unknown>,
) => Promise<WireWebhookRefusalsInput | undefined>;

export interface ScheduleRpcModules extends RpcContext, Pick<RunArchiveSources, 'history' | 'lastLossMs'> {
  readonly wallMs: () => number;
  readonly timeSlices: DownstreamSources['timeSlices'];
  readonly workingMemory: Pick<WorkingMemory, 'beginRead'>;
  /** Undefined in a coordinator that serves no webhooks. */
  readonly gatherWebhookRefusals?: GatherWebhookRefusals | undefined;
}

const SCHEDULES_PER_TURN = 20;

/** The RPCs of ScheduleService. */
export function scheduleRpcs(given: ScheduleRpcModules) {
  const { view, reads, wallMs, workingMemory } = given;
  const modules: Modules = { ...given, times: new ScheduleTimes(view) };
  const propose = (command: Command, call: CallContext): Promise<CommandReply> =>
    modules.propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
  const change = async (command: Command, call: CallContext) =>
    expectReply(replyForCaller(view, call, await propose(command, call)), 'scheduleChanged');
  const missingLock = new KeyedLock();
  return defineRpcs({
    setSchedule: {
      permission: SUBMIT,
      http: {
        method: 'PUT',
        path: '/v1/schedules/{scheduleId}',
        tag: 'schedules',
        summary: 'Create a schedule, or replace its definition',
        inPath: ['scheduleId'],
        bodyRequired: true,
        problems: [409],
        example: {
          spec: {
            cron: '30 2 * * *',
            timeZone: 'Europe/Berlin',
            job: { exec: { command: 'echo', args: ['good night'] } },
          },
        },
      },
      handler: unary(async (request, call) => {
        const readPoint = () => reads.pass(leaderWaitMs(call.remainingMs));
        await refuseDroppedFields({ view, readPoint }, request, call);
        const { command, webhookKey } = await setScheduleCommand({ view, readPoint }, request);
        await readPoint();
        const warnings = await strandingWarnings(view, command, call, wallMs());
        noteGeneratedKey(call, webhookKey);
        const set = (checked: Command) => change(checked, call);
        const { revision, change: what } = await proposeUnlessWaitsBreak({ view, readPoint }, command, call, set);
        // A job file gets these warnings as notices, which name their lines and can be turned off.
        if (!request.file && what !== 'unchanged') {
          warnings.push(...(await runInSlices(wholeDayWarnings(view, command, call))));
          const ofRoom = roomWarningOf([command.spec.job]);
          if (ofRoom !== undefined) warnings.push(ofRoom);
        }
        const storedKey = view.schedule(command.scheduleId)?.spec.webhook?.key;
        const shownKey = storedKey === webhookKey ? webhookKey : keyOfFirstAnswer(call, storedKey);
        const response = { revision, change: what, webhookKey: shownKey, warnings };
        if (!request.returnSchedule) return response;
        if ((view.schedule(command.scheduleId)?.revision ?? 0) < revision) await readPoint();
        const record = view.schedule(command.scheduleId);
        const isShown = record !== undefined && maySeeSpec(call, record.spec.job);
        return isShown ? { ...response, schedule: await showWhole(modules, record, call) } : response;
      }),
    },

    getSchedule: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/schedules/{scheduleId}',
        tag: 'schedules',
        summary: 'Get a schedule with its ledger of firings',
        inPath: ['scheduleId'],
        responseField: 'schedule',
        problems: [404],
      },
      handler: unary(async (request, call) => {
        const scheduleId = scheduleIdFromWire(request);
        const readPoint = () => reads.pass(leaderWaitMs(call.remainingMs));
        await readPoint();
        const record = scheduleFor(call, view, scheduleId);
        const schedule = await showWhole(modules, record, call);
        if (record.spec.webhook === undefined) return { schedule };
        const webhookRefusals = await modules.gatherWebhookRefusals?.(scheduleId, readPoint);
        return { schedule: { ...schedule, webhookRefusals } };
      }),
    },

    listSchedules: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/schedules',
        tag: 'schedules',
        summary: 'List schedules by id, a page at a time',
        inQuery: ['pageSize', 'pageToken', 'prefix', 'queue', 'handler'],
      },
      handler: unary(async (request, call) => {
        const { limit, afterScheduleId, filter } = listSchedulesFromWire(request);
        await reads.pass(leaderWaitMs(call.remainingMs));
        const { records: page, total } = await findSchedules(view, filter, afterScheduleId, limit + 1, call);
        const records = leadingPage(page.slice(0, limit), estimateListed);
        const nextPageToken = page.length > records.length ? (records.at(-1)?.scheduleId ?? '') : '';
        const visible = records.filter(({ spec }) => maySeeSpec(call, spec.job));
        await workingMemory
          .beginRead(() => patienceOf(call))
          .count(visible.reduce((sum, it) => sum + estimateListed(it), 0));
        const schedules = await allToWire(modules, visible);
        for (const schedule of schedules) showValuesOfSchedule(view, schedule, call, true);
        return { schedules, nextPageToken, total };
      }),
    },

    deleteSchedule: {
      permission: SUBMIT,
      http: {
        method: 'DELETE',
        path: '/v1/schedules/{scheduleId}',
        tag: 'schedules',
        summary: 'Delete a schedule; its jobs keep running',
        inPath: ['scheduleId'],
        inQuery: ['ifRevision'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        const command = deleteScheduleFromWire(request);
        await reads.pass(leaderWaitMs(call.remainingMs));
        const warnings = await strandingWarnings(view, command, call, wallMs());
        await change(command, call);
        return { warnings };
      }),
    },

    pauseSchedule: {
      permission: SUBMIT,
      http: {
        method: 'POST',
        path: '/v1/schedules/{scheduleId}:pause',
        tag: 'schedules',
        summary: 'Pause a schedule, so that it does not fire until it is resumed',
        inPath: ['scheduleId'],
        problems: [404, 409],
        example: { reason: 'holidays' },
      },
      handler: unary(async (request, call) => {
        const command = pauseScheduleFromWire(request, true);
        await reads.pass(leaderWaitMs(call.remainingMs));
        const stranding = await strandingWarnings(view, command, call, wallMs());
        const reply = await change(command, call);
        const waiting = view
          .scheduleJobs(command.scheduleId, 1)
          .waiting.map(
            (jobId) => `runs that wait for their turn still start, such as ${jobId}: cancel them if they must not`,
          );
        return { changed: reply.change !== 'unchanged', warnings: [...stranding, ...waiting] };
      }),
    },

    resumeSchedule: {
      permission: SUBMIT,
      http: {
        method: 'POST',
        path: '/v1/schedules/{scheduleId}:resume',
        tag: 'schedules',
        summary: 'Resume a paused schedule',
        inPath: ['scheduleId'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        const reply = await change(pauseScheduleFromWire(request, false), call);
        return { changed: reply.change !== 'unchanged' };
      }),
    },

    triggerSchedule: {
      permission: TRIGGER,
      http: {
        method: 'POST',
        path: '/v1/schedules/{scheduleId}:trigger',
        tag: 'schedules',
        summary: 'Fire a schedule now',
        inPath: ['scheduleId'],
        inHeaders: { 'Idempotency-Key': 'idempotencyKey' },
        problems: [404, 409, 429],
      },
      handler: unary(async (request, call) => {
        const command = triggerScheduleFromWire(request);
        if (command.overlap !== undefined) checkRole(call, SUBMIT.roles, 'Overriding the overlap policy');
        const triggering: TriggerModules = {
          view,
          wallMs,
          readPoint: () => reads.pass(leaderWaitMs(call.remainingMs)),
          propose: (checked) => propose(checked, call),
          authorize: ({ spec }) => checkSpec(call, spec.job),
        };
        const reply = expectReply(await trigger(triggering, command), 'scheduleTriggered');
        const { outcome, reason, jobId = '', replayed = false } = reply;
        const record = jobId === '' ? undefined : view.schedule(command.scheduleId);
        const warnings = record === undefined ? [] : triggerWarnings(view, modules.times, record, command, wallMs());
        return { outcome: firingOutcomes.toWire[outcome], reason, jobId, replayed, warnings };
      }),
    },

    backfillSchedule: {
      permission: SUBMIT,
      http: {
        method: 'POST',
        path: '/v1/schedules/{scheduleId}:backfill',
        tag: 'schedules',
        summary: 'Fire a schedule for each of its nominal times in a past period',
        inPath: ['scheduleId'],
        inHeaders: { 'Idempotency-Key': 'idempotencyKey' },
        bodyRequired: true,
        problems: [404, 409, 429],
        example: { from: '2026-01-01', through: '2026-01-02' },
      },
      handler: unary(async (request, call) => {
        const query = backfillScheduleFromWire(request);
        const run = async () => {
          await reads.pass(leaderWaitMs(call.remainingMs));
          const record = scheduleFor(call, view, query.scheduleId);
          const archive = runArchive(modules, record, call);
          const result = await backfill(
            {
              ...downstreamModules(modules, call),
              archive,
              nowMs: wallMs(),
              propose: (command) => propose(command, call),
            },
            record,
            query,
          );
          return { ...result, warnings: [...backfillValueWarnings(view, record, query.params), ...result.warnings] };
        };
        const runUntilFired = (): ReturnType<typeof run> =>
          run().catch((error: unknown) => {
            if (!(error instanceof BackfillOvertakenError)) throw error;
            if (call.signal.aborted) throw new RequestRefusedError({ code: 'shuttingDown' });
            return runUntilFired();
          });
        // Requests for the missing times would overtake each other, so those on one coordinator take turns.
        return query.missing && !query.dryRun ? missingLock.run(query.scheduleId, runUntilFired) : run();
      }),
    },

    getCalendar: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/schedules:calendar',
        tag: 'schedules',
        summary: 'Get the past and upcoming times of schedules',
        inQuery: ['scheduleId', 'pageToken'],
        problems: [404],
        times: {
          from: time('Only nominal times at or after this time'),
          to: time('Only nominal times before this time', true),
        },
      },
      handler: unary(async (request, call) => {
        const query = calendarFromWire(request, modules.wallMs());
        await reads.pass(leaderWaitMs(call.remainingMs));
        return calendar(modules, query, call);
      }),
    },

    previewSchedule: {
      permission: READ,
      http: {
        method: 'POST',
        path: '/v1/schedules:preview',
        tag: 'schedules',
        summary: 'Preview the next times of a schedule, a cron expression or an interval',
        bodyRequired: true,
        problems: [404],
        example: { cron: '30 2 * * *', timeZone: 'Europe/Berlin', count: 5 },
      },
      handler: unary(async (request, call) => {
        const query = previewScheduleFromWire(request);
        await reads.pass(leaderWaitMs(call.remainingMs));
        return { nominalMs: await preview(modules, query, call) };
      }),
    },

    ...workdaysRpcs(modules),
  });
}

/** Converts a schedule with its ledger and its unfinished jobs, as the caller may see it. */
async function showWhole(modules: Modules, record: ScheduleRecord, call: CallContext): Promise<WireScheduleInput> {
  const { view, workingMemory } = modules;
  await workingMemory.beginRead(() => patienceOf(call)).count(estimateBytes(record));
  const schedule = toWire(modules, record, view.scheduleJobs(record.scheduleId));
  showValuesOfSchedule(view, schedule, call);
  return schedule;
}

/** A list shows a schedule without its ledger. */
function estimateListed(record: ScheduleRecord): number {
  return estimateBytes({ ...record, ledger: undefined, refusedDeliveries: undefined });
}

function toWire(modules: Modules, record: ScheduleRecord, jobs: Parameters<typeof scheduleToWire>[3]) {
  const timing = timingOfRecord(record.spec.timing);
  const after = Math.max(record.decidedThroughMs, modules.wallMs());
  const next = record.paused ? undefined : modules.times.of(record).next(after);
  return {
    ...scheduleToWire(record, timing, next, jobs),
    set: modules.view.definitions.setOf({ kind: 'schedule', name: record.scheduleId }),
    lateSinceMs: modules.times.lateSinceMs(record, modules.wallMs()),
  };
}

/**
 * Converts schedules to their protobuf form. Computing each schedule's next run time is slow, so this works in batches
 * and yields to the event loop in between.
 */
async function allToWire(modules: Modules, records: readonly ScheduleRecord[]): Promise<WireScheduleInput[]> {
  const schedules: WireScheduleInput[] = [];
  for (const [at, record] of records.entries()) {
    if (at > 0 && at % SCHEDULES_PER_TURN === 0) await nextTurn();
    schedules.push(toWire(modules, record, undefined));
  }
  return schedules;
}

function preview(modules: Modules, { of, count, afterMs }: PreviewQuery, call: CallContext): Promise<number[]> {
  const after = afterMs ?? modules.wallMs();
  if ('when' in of) {
    const times = timesOfRequest(of.when);
    if (of.workdays === undefined) return nextTimes(times, after, count);
    const days = new WorkingDays(requireWorkdays(modules.view, of.workdays).days);
    return nextTimes(days.runsOf(times, of.onDayOff), after, count);
  }
  const record = scheduleFor(call, modules.view, of.scheduleId);
  requireTiming(record, 'preview');
  return nextTimes(modules.times.of(record), after, count);
}
