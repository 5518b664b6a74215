import { jobIdFromWire, jobStates, RequestRefusedError } from '@synod/contracts';
import type { ShownJob } from '@synod/contracts';
import { conditionWarnings, countAllowedFailures, specToPlace, stepsOf, upstreamsOf } from '@synod/jobs';
import type { JobRecord, JobsView } from '@synod/jobs';
import { unary } from '@synod/rpc';
import { explainJob, journalNotes, pendingReasonOfTurn, searchWorkers } from '@synod/scheduling';
import type { PendingReason } from '@synod/scheduling';
import { ENUM_NAMES } from '@synod/wire';
import { findJobFor } from '../../api/access/caller.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import type { RpcHandlers } from '../../api/rpc.js';
import { withOutdated } from '../../api/shown-outdated.js';
import { explainingViewOfCaller, withNotCounted } from '../schedules/index.js';
import type { LivenessReader } from '../workers/index.js';
import { isChildName } from '../workflows/index.js';
import { lacksFiles } from './lacks-files.js';

interface ExplainModules extends Pick<RpcContext, 'view' | 'reads' | 'findJob'> {
  readonly livenessReader: Pick<LivenessReader, 'ask'>;
  readonly wallMs: () => number;
}

/**
 * Handles the RPC that explains why a job hasn't started. It reads up-to-date replicated state, and asks the leader
 * which workers are responsive. A worker that the leader says nothing about is assumed to be responsive.
 */
export function explainJobHandler(modules: ExplainModules): RpcHandlers['explainJob'] {
  const { view, reads, findJob, livenessReader, wallMs } = modules;
  return unary(async (request, call) => {
    const jobId = jobIdFromWire(request);
    await reads.pass(leaderWaitMs(call.remainingMs));
    const job = await findJobFor(call, findJob)(jobId);
    if (job === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId });
    if (job.part !== undefined && job.state === 'waiting' && isChildName(job.jobId)) {
      const pendingReason = pendingReasonOfTurn(explainingViewOfCaller(view, call, wallMs()), job.part);
      return {
        state: jobStates.toWire.waiting,
        summary: pendingReason.message,
        hindrances: [pendingReasonToWire(pendingReason)],
      };
    }
    const liveness = await livenessReader.ask();
    const nowMs = Math.max(wallMs(), view.timeMs);
    const explained = explainJob(
      explainingViewOfCaller(view, call, nowMs),
      job.jobId,
      (workerId) => liveness.get(workerId)?.eligible ?? true,
      nowMs,
    );
    const standing =
      standingText(withNotCounted(view, withOutdated(view, call, job))) +
      deletedUpstreamText(view, job) +
      lostFilesText(view, job);
    if (explained !== undefined) {
      const { state, jobsBefore, summary, hindrances } = explained;
      return {
        state: jobStates.toWire[state],
        ...(jobsBefore === undefined ? {} : { jobsBefore }),
        summary: summary + allowedFailuresText(job) + warningsText(job) + standing,
        hindrances: hindrances.map(pendingReasonToWire),
        ...(state === 'ready' ? { workers: searchWorkers(view.workers(), specToPlace(job)) } : {}),
        ...choiceToWire(job),
      };
    }
    const retired = retiredToWire(jobId, await findJob(jobId));
    return { ...retired, summary: retired.summary + standing };
  });
}

/** Continues the summary of a run that doesn't count for its day, or is outdated. */
function standingText({ jobId, notCounted, outdated }: ShownJob): string {
  const uncounted = notCounted === undefined ? '' : `; it doesn't count for its day: ${notCounted}`;
  if (outdated === undefined) return uncounted;
  const advice = outdated.replaced ? 'a later run has replaced it' : `for its repair, see: synod job show ${jobId}`;
  return `; it is outdated: ${outdated.message}; ${advice}${uncounted}`;
}

/** Continues the summary of a failed run whose definition waits for a schedule that was deleted or renamed. */
function deletedUpstreamText(view: JobsView, { jobId, state, spec }: JobRecord): string {
  if (state !== 'failed') return '';
  const deletedId = upstreamsOf(spec).find((scheduleId) => view.schedule(scheduleId) === undefined);
  if (deletedId === undefined) return '';
  return `; to retry it with a file that no longer waits for ${deletedId}: synod workflow retry ${jobId} --file FILE`;
}

function lostFilesText(view: JobsView, job: JobRecord): string {
  if (!lacksFiles(view, job)) return '';
  return "; it can't be retried, because its files have expired or were displaced by newer uploads: submit it again with its files";
}

function allowedFailuresText(job: JobRecord): string {
  const count = countAllowedFailures(job);
  return count === 0 ? '' : `; ${count} of its steps or items failed, which allowFailure permits`;
}

function retiredToWire(jobId: string, job: JobRecord | undefined) {
  if (job === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId });
  const reason = job.parts?.failure || (job.part === undefined ? '' : job.cancelReason);
  const why = reason === '' ? '' : `: ${reason}`;
  return {
    state: jobStates.toWire[job.state],
    summary: `it has ended${why}${journalNotes(job)}${allowedFailuresText(job)}${warningsText(job)}`,
    hindrances: [],
    ...choiceToWire(job),
  };
}

const MAX_SHOWN_WARNINGS = 3;

/** Continues the summary of a workflow with the steps whose conditions were decided by near misses. */
function warningsText({ parts, spec }: JobRecord): string {
  if (parts === undefined) return '';
  const steps = stepsOf(spec);
  return [...conditionWarnings(parts, steps, spec.inputs)]
    .slice(0, MAX_SHOWN_WARNINGS)
    .map(([index, warning]) => `; step ${steps[index]?.name}: ${warning}`)
    .join('');
}

function choiceToWire({ attempts }: JobRecord) {
  const choice = attempts.at(-1)?.choice;
  return choice && { choice: { ...choice, policy: ENUM_NAMES.PlacementPolicy[choice.policy] } };
}

function pendingReasonToWire({ untilMs, ...reason }: PendingReason) {
  return { ...reason, ...(untilMs === undefined ? {} : { untilMs }) };
}
