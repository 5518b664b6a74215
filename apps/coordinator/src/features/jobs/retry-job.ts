import { correctedSpecFromWire, retryJobFromWire } from '@synod/contracts';
import type { CallContext } from '@synod/rpc';
import { hasDemands } from '@synod/scheduling';
import type { WireRetryJobRequest, WireRetryJobResponseInput } from '@synod/wire';
import { checkSpec } from '../../api/access/caller.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import {
  checkStepsInSlices,
  correctedRetry,
  hasScheduleChanged,
  retryOfChild,
  withRunValues,
} from '../workflows/index.js';
import { changingFor, retryJob } from './ended-jobs.js';
import { queueDefaults } from './explain-job.js';
import { checkHoldable } from './plan-jobs.js';

/** Handles RetryJob for any job or child job, with or without a corrected spec. */
export async function handleRetry(
  context: RpcContext,
  request: WireRetryJobRequest,
  call: CallContext,
): Promise<WireRetryJobResponseInput> {
  const { view, reads } = context;
  const modules = { ...changingFor(context, call), readPoint: () => reads.pass(leaderWaitMs(call.remainingMs)) };
  const asked = retryJobFromWire(request);
  const command = await retryOfChild(modules, asked, view);
  const job = await modules.findJob(command.jobId);
  if (!request.spec) {
    const scheduleChanged = job !== undefined && hasScheduleChanged(view, job);
    return { revision: await retryJob(modules, command), scheduleChanged };
  }
  const wire = withRunValues(request.spec, job);
  await checkStepsInSlices(wire, queueDefaults(view));
  const { spec, ...source } = correctedSpecFromWire(wire, request, queueDefaults(view));
  checkSpec(call, spec);
  if (hasDemands(spec)) await checkHoldable(view, [spec], () => 'spec');
  const { command: corrected, ...correction } = correctedRetry(job, command, spec);
  return { revision: await retryJob(modules, { ...corrected, ...source }), correction };
}
