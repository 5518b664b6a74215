import { ContractError, PAGE_MAX_BYTES } from '@synod/contracts';
import { estimateBytes, stepsOf } from '@synod/jobs';
import type { JobSpec, JobsView } from '@synod/jobs';
import { invalidArgument, unary } from '@synod/rpc';
import { SubmissionPlan } from '@synod/scheduling';
import { STEPS_MAX } from '@synod/wire';
import type { WirePlannedJobInput } from '@synod/wire';
import { checkSpec } from '../../api/access/caller.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import type { RpcHandlers } from '../../api/rpc.js';
import type { Pacing } from '../../kernel/pacing.js';
import { queueDefaults } from './explain-job.js';
import { readSubmission } from './read-submission.js';

/** How many jobs or steps are checked against all workers before yielding to the event loop. */
const CHECKS_PER_TURN = 50;

/** Reports what a submission would do, without submitting it. The request is validated like a real submission. */
export function planJobsHandler({
  view,
  reads,
  pacing,
}: Pick<RpcContext, 'view' | 'reads'> & { readonly pacing: Pick<Pacing, 'begin'> }): RpcHandlers['planJobs'] {
  return unary(async (request, call) => {
    const { specs } = await readSubmission(
      { specs: request.specs, idempotencyKey: '' },
      queueDefaults(view),
      pacing.begin(),
    );
    for (const spec of specs) checkSpec(call, spec);
    if (specs.reduce((sum, spec) => sum + (stepsOf(spec).length || 1), 0) > STEPS_MAX) {
      throw invalidArgument([
        { field: 'specs', description: `have more than ${STEPS_MAX} jobs and steps: plan them in several requests` },
      ]);
    }
    await reads.pass(leaderWaitMs(call.remainingMs));
    const plan = new SubmissionPlan(view);
    const jobs: WirePlannedJobInput[] = [];
    let rejectionBytes = 0;
    for (const [index, spec] of specs.entries()) {
      for (const { workers: search, ...planned } of plan.outcomes(spec, Date.now())) {
        // Thousands of steps would each repeat which workers lack what, and the response would fit no message.
        rejectionBytes += estimateBytes(search?.rejections);
        const workers = search && rejectionBytes > PAGE_MAX_BYTES ? { ...search, rejections: [] } : search;
        if (jobs.push({ index, workers, ...planned }) % CHECKS_PER_TURN === 0) await yieldToEventLoop();
      }
    }
    return { jobs };
  });
}

/**
 * Rejects with `invalidRequest` at the first job or step that no known worker could run. `fieldOf` maps a job's index
 * to its field name in the request.
 */
export async function checkHoldable(
  view: JobsView,
  specs: readonly JobSpec[],
  fieldOf: (index: number) => string,
): Promise<void> {
  const plan = new SubmissionPlan(view);
  let checked = 0;
  for (const [index, spec] of specs.entries()) {
    let step = 0;
    for (const description of plan.refusals(spec)) {
      if (description !== undefined) {
        const field = fieldOf(index) + demandOf(spec, step);
        throw new ContractError(
          { code: 'invalidRequest', violations: [{ field, description }] },
          `${field}: ${description}.`,
        );
      }
      step += 1;
      if ((checked += 1) % CHECKS_PER_TURN === 0) await yieldToEventLoop();
    }
  }
}

function demandOf({ task, resources, constraints }: JobSpec, step: number): string {
  if (task.kind === 'workflow') return `.workflow.steps[${step}]`;
  return resources ? '.resources' : constraints ? '.constraints' : '.broadcast';
}

function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
