// Checks the waits between schedules before a command is proposed. The state machine checks unknown schedules, cycles
// and deletions again. It can't read a timing, so only the coordinator knows which schedules run more than daily.
import { CommandRefusedError } from '@synod/contracts';
import { isMoreThanDaily } from '@synod/cron';
import { brokenUpstream, RUN_WAITS_LEVEL, upstreamsOf } from '@synod/jobs';
import type { JobSpec, JobsView, ScheduleSpec, SetSchedule } from '@synod/jobs';
import { failedPrecondition } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { checkSpec } from '../../api/access/caller.js';
import { HIDDEN_SCHEDULE, mayReadSchedule, withoutHiddenSchedules } from './hidden-schedules.js';
import { timingOfRecord } from './schedule-timing.js';

/** The schedules of a cluster, as they are or as a plan would leave them. */
export interface ScheduleGraph {
  readonly specOf: (scheduleId: string) => ScheduleSpec | undefined;
  readonly dependentsOf: (scheduleId: string) => readonly string[];
  /** Whether an error may name the schedule to the caller. */
  readonly mayName: (scheduleId: string) => boolean;
}

interface Modules {
  readonly view: JobsView;
  /** Resolves once `view` includes every write that was acknowledged before the call. */
  readonly readPoint: () => Promise<unknown>;
}

/** How often a command is checked and proposed, if other edits keep overtaking its check. */
const MAX_TRIES = 3;

/**
 * Proposes the command, unless the caller may not read an upstream of the schedule, or setting it would break a wait. The
 * command says what the check relied on, so of two edits that break a wait together, the second is checked again.
 */
export async function proposeUnlessWaitsBreak<Reply>(
  { view, readPoint }: Modules,
  command: SetSchedule,
  call: CallContext,
  propose: (checked: SetSchedule) => Promise<Reply>,
): Promise<Reply> {
  const isUnfit = unfitnessOf(command.spec) !== undefined;
  if (!isUnfit && upstreamsOf(command.spec.job).length === 0) return propose(command);
  for (let tries = 1; ; tries += 1) {
    await readPoint();
    checkUpstreams(view, command, call);
    if (view.featureLevel < RUN_WAITS_LEVEL) return propose(command);
    try {
      return await propose({ ...command, judged: { upstreams: revisionsOfUpstreams(view, command), isUnfit } });
    } catch (error) {
      const isOvertaken = error instanceof CommandRefusedError && error.facts.code === 'waitsChanged';
      if (!isOvertaken || tries === MAX_TRIES) throw error;
    }
  }
}

function revisionsOfUpstreams(view: JobsView, { scheduleId, spec }: SetSchedule) {
  const others = upstreamsOf(spec.job).filter((id) => id !== scheduleId);
  return others.map((id) => ({ scheduleId: id, revision: view.schedule(id)?.revision ?? 0 }));
}

function checkUpstreams(view: JobsView, command: SetSchedule, call: CallContext): void {
  // The errors below describe schedules, so the caller must be allowed to see them.
  checkMayReadUpstreams(view, command.spec.job, call);
  const stored = view.schedule(command.scheduleId);
  if (stored !== undefined) checkSpec(call, stored.spec.job);
  const problem = problemOfSchedule(storedGraph(view, call), command);
  if (problem !== undefined) throw problem;
}

/** Throws if the corrected job of a run of `scheduleId` waits for a schedule that it may not or can't wait for. */
export function checkUpstreamsOfRun(view: JobsView, scheduleId: string, job: JobSpec, call: CallContext): void {
  checkMayReadUpstreams(view, job, call);
  const problem = problemOfJob(storedGraph(view, call), scheduleId, job);
  if (problem !== undefined) throw problem;
}

/** Throws `wrongQueue` if the job waits for a schedule that the caller may not read. */
export function checkMayReadUpstreams(view: JobsView, job: JobSpec, call: CallContext): void {
  for (const upstreamId of upstreamsOf(job)) {
    const upstream = view.schedule(upstreamId);
    if (upstream !== undefined) checkSpec(call, upstream.spec.job);
  }
}

/** Returns the error for a schedule that can't wait for its upstreams, or that its dependents couldn't wait for. */
export function problemOfSchedule(graph: ScheduleGraph, { scheduleId, spec }: SetSchedule): Error | undefined {
  const specOf = (id: string) => (id === scheduleId ? spec : graph.specOf(id));
  const problem = problemOfJob({ ...graph, specOf }, scheduleId, spec.job);
  if (problem !== undefined) return problem;
  const dependentId = graph.dependentsOf(scheduleId).find((id) => id !== scheduleId);
  if (dependentId === undefined) return undefined;
  return problemOfWait(graph.mayName(dependentId) ? dependentId : HIDDEN_SCHEDULE, scheduleId, spec);
}

/** Says why no step can wait for a schedule with this definition. Returns undefined if steps can. */
export function unfitnessOf({ timing: text, params }: ScheduleSpec): string | undefined {
  const timing = timingOfRecord(text);
  if (timing !== undefined && isMoreThanDaily(timing)) {
    return 'runs more than once a day, so a date names no single run of it: run it at most daily';
  }
  const required = params?.find((parameter) => parameter.default === undefined);
  return required && `has no default for ${required.name}, and only a run with the defaults counts: add a default`;
}

function problemOfJob({ specOf, mayName }: ScheduleGraph, scheduleId: string, job: JobSpec): Error | undefined {
  const refusal = brokenUpstream(scheduleId, job, (id) => specOf(id)?.job);
  if (refusal !== undefined) return new CommandRefusedError(withoutHiddenSchedules(refusal, mayName));
  for (const upstreamId of upstreamsOf(job)) {
    const upstream = specOf(upstreamId);
    const problem = upstream && problemOfWait(scheduleId, upstreamId, upstream);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function problemOfWait(dependentId: string, upstreamId: string, upstream: ScheduleSpec): Error | undefined {
  const unfitness = unfitnessOf(upstream);
  if (unfitness === undefined) return undefined;
  const message = `Schedule ${dependentId} can't wait for ${upstreamId} if that ${unfitness}, or remove the wait.`;
  return failedPrecondition('UPSTREAM_UNFIT', message);
}

function storedGraph(view: JobsView, call: CallContext): ScheduleGraph {
  return {
    specOf: (id) => view.schedule(id)?.spec,
    dependentsOf: (id) => view.dependentsOf(id),
    mayName: (id) => mayReadSchedule(view, call, id),
  };
}
