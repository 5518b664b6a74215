// Warns of the runs that a change leaves waiting for a day which won't come by itself.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { definitionKey } from '@synod/jobs';
import type { Command, JobsView, OpenWait } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { AwaitedDay } from '@synod/scheduling';
import { maySeeSpec } from '../../../api/access/caller.js';
import { runInSlices } from '../../../kernel/slices.js';
import type { SlicedWork } from '../../../kernel/slices.js';
import { mayReadSchedule } from '../hidden-schedules.js';
import { ChangedView } from './changed-view.js';
import { DayOutlooks, lostRuns } from './day-outlook.js';
import { describeDay } from './outlook-text.js';
import { shortDayWarnings } from './short-day.js';

const MAX_JUDGED_DAYS = 2_000;
const DAYS_PER_TURN = 10;
/** For each awaited schedule. */
const MAX_NAMED_RUNS = 5;
/** For each change. A set of working days may concern many awaited schedules. */
const MAX_WARNINGS = 20;
const FURTHER_WARNINGS = 'further runs will wait in vain too; see: synod jobs --state running,waiting';

interface StrandedRun {
  readonly wait: OpenWait;
  /** The earliest day that the change takes away. Undefined if the change deletes the schedule. */
  readonly day: AwaitedDay | undefined;
}

/** Returns the warnings about one command. Call it before the command is proposed. */
export async function strandingWarnings(
  view: JobsView,
  command: Command,
  call: CallContext,
  nowMs: number,
): Promise<string[]> {
  return [...(await strandingWarningsOfPlan(view, [command], call, nowMs)).values()].flat();
}

/** Returns the warnings about what the commands do together, by the {@link definitionKey} of the change that causes each. */
export async function strandingWarningsOfPlan(
  view: JobsView,
  commands: readonly Command[],
  call: CallContext,
  nowMs: number,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const changed = new ChangedView(view);
  await runInSlices(changed.include(commands, nowMs));
  const affected = await runInSlices(changed.affectedSchedules());
  const affectedIds = await runInSlices(readableAmong(view, affected.keys(), call));
  if (affectedIds.size === 0) return new Map();
  const { waits, isIncomplete } = view.openWaits(affectedIds);
  const lostDays = new LostDays(new DayOutlooks(view, nowMs), new DayOutlooks(changed, nowMs));
  /** By awaited schedule, and then by run. */
  const stranded = new Map<string, Map<string, StrandedRun>>();
  for (const wait of waits) {
    const { upstreamId, runId } = wait;
    const runs = stranded.get(upstreamId) ?? new Map<string, StrandedRun>();
    stranded.set(upstreamId, runs);
    if (runs.has(runId)) continue;
    const isDeleted = changed.schedule(upstreamId) === undefined;
    const day = isDeleted ? undefined : await lostDays.firstOf(wait);
    if (isDeleted || day !== undefined) runs.set(runId, { wait, day });
  }
  const isCut = isIncomplete || lostDays.isIncomplete;
  const mayName = (scheduleId: string) => mayReadSchedule(view, call, scheduleId);
  const shortDays = await runInSlices(shortDayWarnings({ view, changed, nowMs, mayName }, affectedIds));
  const warnings = new Map<string, readonly string[]>();
  for (const [upstreamId, cause] of affected) {
    const runs = stranded.get(upstreamId);
    const ofRuns = runs === undefined ? [] : warningsOf(upstreamId, [...runs.values()], call, isCut);
    const key = definitionKey(cause);
    const all = [...(warnings.get(key) ?? []), ...ofRuns, ...(shortDays.get(upstreamId) ?? [])];
    if (all.length === 0) continue;
    warnings.set(key, all.length <= MAX_WARNINGS ? all : [...all.slice(0, MAX_WARNINGS), FURTHER_WARNINGS]);
  }
  return warnings;
}

function* readableAmong(view: JobsView, scheduleIds: Iterable<string>, call: CallContext): SlicedWork<Set<string>> {
  const readable = new Set<string>();
  for (const scheduleId of scheduleIds) {
    if (mayReadSchedule(view, call, scheduleId)) readable.add(scheduleId);
    yield 1;
  }
  return readable;
}

/** Finds the days that have an obstacle after the change which they didn't have before. */
class LostDays {
  isIncomplete = false;
  private readonly judged = new Map<string, AwaitedDay | undefined>();

  constructor(
    private readonly before: DayOutlooks,
    private readonly after: DayOutlooks,
  ) {}

  async firstOf({ upstreamId, dates }: OpenWait): Promise<AwaitedDay | undefined> {
    for (const date of dates) {
      const key = `${upstreamId} ${date}`;
      if (!this.judged.has(key)) {
        this.isIncomplete ||= this.judged.size === MAX_JUDGED_DAYS;
        if (this.isIncomplete) continue;
        this.judged.set(key, this.judge(upstreamId, date));
        if (this.judged.size % DAYS_PER_TURN === 0) await nextTurn();
      }
      const day = this.judged.get(key);
      if (day !== undefined) return day;
    }
    return undefined;
  }

  private judge(scheduleId: string, date: string): AwaitedDay | undefined {
    const outlook = this.after.of(scheduleId, date);
    const [lost] = lostRuns(this.before.of(scheduleId, date), outlook);
    return lost && describeDay(outlook, lost);
  }
}

function warningsOf(upstreamId: string, runs: readonly StrandedRun[], call: CallContext, isCut: boolean): string[] {
  const visible = runs.filter(({ wait }) => maySeeSpec(call, wait.spec));
  const named = visible.slice(0, MAX_NAMED_RUNS);
  const unnamed = visible.length - named.length;
  const hidden = runs.length - visible.length;
  const fate = runs[0]?.day === undefined ? 'fail, because it is deleted' : 'wait in vain';
  const warnings = named.map(runText);
  if (unnamed > 0)
    warnings.push(
      `further runs that need ${upstreamId} and will ${fate}: ${unnamed}; see: synod jobs --state running,waiting`,
    );
  if (hidden > 0)
    warnings.push(`runs that your token can't read, which need ${upstreamId} and will ${fate}: ${hidden}`);
  if (isCut) warnings.push(`too many runs wait to check them all, so others that need ${upstreamId} may be affected`);
  return warnings;
}

function runText({ wait: { runId, step, upstreamId, dates }, day }: StrandedRun): string {
  const signal = `synod job signal ${runId}.${step}`;
  if (day !== undefined)
    return `run ${runId} will wait in vain for ${day.text}; ${day.remedy}; to go on without it: ${signal}`;
  const needed = dates[0] === undefined ? upstreamId : `${dates[0]} of ${upstreamId}`;
  return (
    `run ${runId} will fail: it keeps its definition, in which step ${step} waits for ${needed}, and that schedule is ` +
    `deleted; once it has failed, retry it with the corrected file: synod workflow retry ${runId} --file FILE`
  );
}
