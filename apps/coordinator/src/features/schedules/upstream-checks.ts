// Checks the waits between schedules before a command is proposed. The state machine checks unknown schedules, cycles
// and deletions again. It can't read a timing, so only the coordinator knows how often a schedule runs.
import { CommandRefusedError } from '@synod/contracts';
import { addsUpstream, brokenUpstream, MAX_TIMES_A_DAY, upstreamsOf } from '@synod/jobs';
import type { JobSpec, JobsView, ScheduleSpec, SetSchedule } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { checkSpec } from '../../api/access/caller.js';
import { frequencyOf, lacksDayTimes } from './day-times.js';
import { HIDDEN_SCHEDULE, mayReadSchedule, withoutHiddenSchedules } from './hidden-schedules.js';
import type { VisibleDependents } from './hidden-schedules.js';

/** The schedules of a cluster, as they are or as a plan would leave them. */
export interface ScheduleGraph extends VisibleDependents {
  readonly specOf: (scheduleId: string) => ScheduleSpec | undefined;
  /** False if it is known without a search that this job leaves the schedule outside any cycle. */
  readonly mayCloseCycle: (scheduleId: string, job: JobSpec) => boolean;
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
  const { spec } = command;
  const isAlwaysFit = frequencyOf(spec) === 'daily' && unfitnessOf(spec) === undefined;
  if (isAlwaysFit && upstreamsOf(spec.job).length === 0) return propose(command);
  for (let tries = 1; ; tries += 1) {
    await readPoint();
    checkUpstreams(view, command, call);
    try {
      return await propose({ ...command, judged: judgedWaits(view, command) });
    } catch (error) {
      const isOvertaken = error instanceof CommandRefusedError && error.facts.code === 'waitsChanged';
      if (!isOvertaken || tries === MAX_TRIES) throw error;
    }
  }
}

function judgedWaits(view: JobsView, { scheduleId, spec }: SetSchedule): NonNullable<SetSchedule['judged']> {
  const others = upstreamsOf(spec.job).filter((id) => id !== scheduleId);
  const upstreams = others.map((id) => ({ scheduleId: id, revision: view.schedule(id)?.revision ?? 0 }));
  const isUnfit = unfitnessOf(spec) !== undefined;
  const runSeveralTimes = [scheduleId, ...others].filter((id) => {
    const judgedSpec = id === scheduleId ? spec : view.schedule(id)?.spec;
    return judgedSpec !== undefined && frequencyOf(judgedSpec) !== 'daily';
  });
  return { upstreams, isUnfit, ...(runSeveralTimes.length > 0 && { runSeveralTimes }) };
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
  for (const upstreamId of upstreamsOf(job)) {
    const upstream = view.schedule(upstreamId);
    if (upstream === undefined || !lacksDayTimes(upstream)) continue;
    throw apiError(
      'UPSTREAM_UNFIT',
      `Schedule ${upstreamId} runs several times a day, and has not run since the upgrade, so none of its days is known. ` +
        `Backfill the days that the run needs, and then retry it.`,
    );
  }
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
export function unfitnessOf(spec: ScheduleSpec): string | undefined {
  if (frequencyOf(spec) === 'tooOften') {
    return `runs more than ${MAX_TIMES_A_DAY} times a day, too often to keep track of each time: run it less often`;
  }
  const required = spec.params?.find((parameter) => parameter.default === undefined);
  return required && `has no default for ${required.name}, and only a run with the defaults counts: add a default`;
}

function problemOfJob(graph: ScheduleGraph, scheduleId: string, job: JobSpec): Error | undefined {
  const { specOf } = graph;
  const mayCloseCycle = graph.mayCloseCycle(scheduleId, job);
  const refusal = brokenUpstream(scheduleId, job, (id) => specOf(id)?.job, { mayCloseCycle });
  if (refusal !== undefined) return new CommandRefusedError(withoutHiddenSchedules(refusal, graph));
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
  return apiError('UPSTREAM_UNFIT', message);
}

function storedGraph(view: JobsView, call: CallContext): ScheduleGraph {
  return {
    specOf: (id) => view.schedule(id)?.spec,
    mayCloseCycle: (id, job) => addsUpstream(view.schedule(id)?.spec.job, job),
    dependentsOf: (id) => view.dependentsOf(id),
    mayName: (id) => mayReadSchedule(view, call, id),
  };
}
