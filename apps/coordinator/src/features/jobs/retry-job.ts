import { correctedSpecFromWire, retryJobFromWire, specSizeProblem } from '@synod/contracts';
import type { JobRecord, RetryJob } from '@synod/jobs';
import { invalidArgument } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { hasDemands } from '@synod/scheduling';
import { JOBS_TOO_LARGE } from '@synod/wire';
import type { WireRetryJobRequest, WireRetryJobResponseInput } from '@synod/wire';
import { checkSpec } from '../../api/access/caller.js';
import { withKnownPayloads } from '../../api/known-payloads.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import {
  checkStepsInSlices,
  correctedRetry,
  describeCorrection,
  hasScheduleChanged,
  locateSteps,
  planRetry,
  retryOfChild,
  retryOfCorrectedRun,
  withMarks,
  withRunKeys,
  withRunValues,
} from '../workflows/index.js';
import { storeAnswer } from '../writes/index.js';
import { changingFor, retryJob } from './ended-jobs.js';
import { queueDefaults } from '../../api/queue-defaults.js';
import { abandoningCall, journalRetryModules, prepareJournalRetry } from './journal-retry.js';
import { refuseDroppedFields } from './older-edits.js';
import { checkHoldable } from './plan-jobs.js';
import { checkUpstreamsOfRun } from '../schedules/index.js';

/** Handles RetryJob for any job or child job, with or without a corrected spec. */
export async function handleRetry(
  context: RpcContext,
  request: WireRetryJobRequest,
  call: CallContext,
): Promise<WireRetryJobResponseInput> {
  const { view, reads } = context;
  const modules = { ...changingFor(context, call), readPoint: () => reads.pass(leaderWaitMs(call.remainingMs)) };
  const asked = retryJobFromWire(request);
  const target = await retryOfChild(modules, asked);
  const job = await modules.findJob(target.jobId);
  const { keepResults, dryRun } = request;
  const { command: located, alsoFrom, markSucceeded } = locateSteps(job, target, request);
  const marking = withMarks(job, located, markSucceeded);
  const wanted = await withCorrection(context, request, call, job, marking);
  const planned = await planRetry(job, wanted, { alsoFrom, keepResults, dryRun, featureLevel: view.featureLevel });
  const { plan } = planned;
  const journals = journalRetryModules(context);
  const { command, journal } =
    job === undefined
      ? { command: planned.command, journal: undefined }
      : await prepareJournalRetry(journals, job, planned.command);
  const abandonedBy = job && (await abandoningCall(journals, job));
  const { corrected } = command;
  const answer = job && {
    ...(plan && { plan }),
    ...(journal && { journal }),
    ...(corrected === undefined || plan === undefined
      ? {
          scheduleChanged: corrected === undefined && hasScheduleChanged(view, job),
          ...(abandonedBy && { abandonedBy }),
        }
      : { correction: describeCorrection(job.spec, corrected, plan) }),
  };
  storeAnswer(call, answer ?? {});
  return { ...answer, revision: dryRun ? (job?.revision ?? 0) : await retryJob(modules, command) };
}

/** Checks the request's corrected spec, if it has one, and adds it to the command. */
async function withCorrection(
  { view }: RpcContext,
  request: WireRetryJobRequest,
  call: CallContext,
  job: JobRecord | undefined,
  command: RetryJob,
): Promise<RetryJob> {
  if (!request.spec) return command;
  const wire = withRunKeys(withRunValues(request.spec, job), job?.spec);
  await checkStepsInSlices(wire, queueDefaults(view));
  const { spec: given, ...source } = correctedSpecFromWire(wire, request, queueDefaults(view), job);
  checkSpec(call, given);
  if (job !== undefined) refuseDroppedFields(job, given, call);
  const spec = job === undefined ? given : withKnownPayloads(view, given, job.spec);
  const sizeProblem = spec === given ? undefined : specSizeProblem(spec);
  if (sizeProblem !== undefined) {
    throw invalidArgument([{ field: 'spec', description: sizeProblem, reason: JOBS_TOO_LARGE }]);
  }
  if (job?.firing !== undefined) checkUpstreamsOfRun(view, job.firing.scheduleId, spec, call);
  if (hasDemands(spec)) await checkHoldable(view, [spec], () => 'spec');
  const corrected = { ...correctedRetry(job, command, spec), ...source };
  return job === undefined ? corrected : retryOfCorrectedRun(job, corrected, request);
}
