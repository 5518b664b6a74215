// Fires all runs of a backfill, or none of them (ADR 0055).
import { isDeepStrictEqual } from 'node:util';
import { CommandRefusedError, describeError } from '@synod/contracts';
import { WHOLE_BACKFILLS_LEVEL } from '@synod/jobs';
import type {
  BackfillSchedule,
  BackfillSize,
  Command,
  CommandRefusal,
  CommandReply,
  JobsView,
  ScheduleRecord,
} from '@synod/jobs';
import { apiError } from '@synod/rpc';
import { expectReply } from '../../api/rpc-context.js';
import { backfillCommands } from './backfill-commands.js';
import type { BackfillTerms } from './backfill-commands.js';
import type { PlannedRun, PlannedSchedule } from './repair-plan.js';
import { daysText } from './repair-warnings.js';
import { requireRoomForKeys } from './room-for-keys.js';
import type { ScheduleTimes } from './schedule-times.js';

interface Modules {
  readonly view: JobsView;
  readonly times: ScheduleTimes;
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** The runs of one schedule, including its times on days off and the runs that an earlier call has fired. */
export interface BackfillPart extends PlannedSchedule {
  readonly terms: BackfillTerms;
}

/** Another backfill has fired since the missing times were looked up, so they must be looked up again. */
export class BackfillOvertakenError extends Error {}

/**
 * Fires the runs in their order, and gives them their job ids if the replies have those. Rejects without firing
 * anything if a run would be skipped, and so does a dry run. If it has to stop halfway, it rejects with
 * `BACKFILL_INCOMPLETE`. `terms` are those that the caller has asked for.
 */
export async function fireBackfill(
  modules: Modules,
  parts: readonly BackfillPart[],
  terms: BackfillTerms,
  { dryRun, missing }: { readonly dryRun?: boolean; readonly missing?: boolean },
): Promise<void> {
  const { view } = modules;
  const all = parts.flatMap(({ runs }) => runs.filter(({ isDayOff }) => !isDayOff));
  const left = new Set(all.filter(({ jobId }) => jobId === undefined));
  const sizes = parts
    .map(({ record: { scheduleId }, runs }) => ({ scheduleId, runs: runs.filter((run) => left.has(run)).length }))
    .filter(({ runs }) => runs > 0);
  const failure = (refusal: CommandRefusal, scheduleId?: string) =>
    left.size === all.length
      ? new CommandRefusedError(refusal)
      : incomplete(obstacleOf(refusal, scheduleId), parts, left, terms);

  const [first] = left;
  const refusal = view.backfillRefusal({ ...terms, sizes, date: first?.date });
  if (refusal !== undefined) throw failure(refusal);
  requireRoomForKeys(view, terms.key, parts);
  if (dryRun) return;

  const isConditional = missing === true && view.featureLevel >= WHOLE_BACKFILLS_LEVEL;
  let isFirst = true;
  for (const { record, runs, terms: ownTerms } of parts) {
    const wanted = runs.filter(({ jobId }) => jobId === undefined);
    let ifBackfillCount = record.backfillCount ?? 0;
    for (const { command, batch } of backfillCommands(modules, record, wanted, ownTerms)) {
      const reply = await proposeDespitePause(modules, record, {
        ...command,
        ...admission(view, isFirst, sizes),
        ...(isConditional && { ifBackfillCount }),
      });
      if (reply.type === 'refused') {
        const backfillCount = view.schedule(record.scheduleId)?.backfillCount ?? 0;
        if (isConditional && backfillCount > ifBackfillCount) throw new BackfillOvertakenError();
        throw failure(reply.refusal, record.scheduleId);
      }
      isFirst = false;
      ifBackfillCount += 1;
      const { fired, jobIds = [] } = expectReply(reply, 'scheduleBackfilled');
      for (const [index, run] of batch.entries()) run.jobId = jobIds[index] || undefined;
      // Below feature level 19, a limit that is reached in the middle of a command skips its remaining runs.
      const onWorkdays = batch.filter(({ isDayOff }) => !isDayOff);
      for (const run of onWorkdays.slice(0, fired)) left.delete(run);
      if (fired < onWorkdays.length) throw incomplete('A queue or the cluster has become full.', parts, left, terms);
    }
  }
}

/** Pausing or resuming a schedule gives it a new revision, but leaves its times and its job as they are. */
async function proposeDespitePause(
  modules: Modules,
  planned: ScheduleRecord,
  command: BackfillSchedule,
): Promise<CommandReply> {
  const reply = await modules.propose(command);
  if (reply.type !== 'refused' || reply.refusal.code !== 'revisionMismatch') return reply;
  const current = modules.view.schedule(planned.scheduleId);
  const isSame = current !== undefined && isDeepStrictEqual(current.spec, planned.spec);
  if (!isSame || current.revision === command.revision) return reply;
  return proposeDespitePause(modules, planned, { ...command, revision: current.revision });
}

/** Returns the fields of a command that keep the state machine from skipping its runs. */
function admission({ featureLevel }: JobsView, isFirst: boolean, sizes: readonly BackfillSize[]) {
  if (featureLevel >= WHOLE_BACKFILLS_LEVEL) return isFirst ? { admits: sizes } : { isAdmitted: true as const };
  return { isRepair: true as const };
}

function obstacleOf(refusal: CommandRefusal, scheduleId = 'A schedule'): string {
  const isEdited = refusal.code === 'revisionMismatch' || refusal.code === 'scheduleUnknown';
  return isEdited
    ? `${scheduleId} was changed meanwhile.`
    : (describeError(new CommandRefusedError(refusal))?.message ?? '');
}

function incomplete(
  obstacle: string,
  parts: readonly BackfillPart[],
  left: ReadonlySet<PlannedRun>,
  { key }: BackfillTerms,
): Error {
  const days = parts.flatMap(({ record, runs }) => {
    const dates = [...new Set(runs.filter((run) => left.has(run)).map(({ date }) => date))];
    return dates.length === 0 ? [] : daysText(record.scheduleId, dates);
  });
  const advice = key
    ? `To fire only those, repeat this backfill with the idempotency key ${key.idempotencyKey}`
    : 'To fire them, repeat this backfill with "missing".';
  return apiError(
    'BACKFILL_INCOMPLETE',
    `The backfill has stopped halfway. ${obstacle} Runs are left for ${days.join('; ')}. ${advice}`,
  );
}
