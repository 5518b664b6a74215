import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { allStepsIn, CommandRefusedError, ContractError, describeError, PAGE_MAX_BYTES } from '@synod/contracts';
import { estimateBytes } from '@synod/jobs';
import type { CommandRefusal, JobSpec, JobsView } from '@synod/jobs';
import { invalidArgument, unary } from '@synod/rpc';
import { SubmissionPlan } from '@synod/scheduling';
import { STEPS_MAX } from '@synod/wire';
import type { WireJobSpec, WirePlannedJobInput } from '@synod/wire';
import { checkSpec } from '../../api/access/caller.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import type { RpcHandlers } from '../../api/rpc.js';
import type { MemoryCheck } from '../../kernel/memory/memory-check.js';
import type { Pacing } from '../../kernel/pacing.js';
import { queueDefaults } from '../../api/queue-defaults.js';
import { readSubmission } from './read-submission.js';

/** How many jobs or steps are checked against all workers before yielding to the event loop. */
const CHECKS_PER_TURN = 50;

export interface PlanModules extends Pick<RpcContext, 'view' | 'reads'> {
  readonly pacing: Pick<Pacing, 'begin'>;
  readonly memoryCheck: Pick<MemoryCheck, 'check'>;
}

/** Reports what a submission would do, without submitting it. The request is validated like a real submission. */
export function planJobsHandler({ view, reads, pacing, memoryCheck }: PlanModules): RpcHandlers['planJobs'] {
  return unary(async (request, call) => {
    checkStepCount(request.specs);
    const submission = await readSubmission(
      { specs: request.specs, idempotencyKey: '' },
      queueDefaults(view),
      pacing.begin(),
    );
    const { specs } = submission;
    for (const spec of specs) checkSpec(call, spec);
    await reads.pass(leaderWaitMs(call.remainingMs));
    const refusal =
      (await memoryCheck.check(submission, leaderWaitMs(call.remainingMs))) ?? view.submissionRefusal(specs);
    const plan = new SubmissionPlan(view);
    const jobs: WirePlannedJobInput[] = [];
    let rejectionBytes = 0;
    for (const [index, spec] of specs.entries()) {
      const withoutSecret = view.secrets.refusalOf(spec);
      const refused = withoutSecret && { outcome: 'refused', message: causeOf(withoutSecret) };
      for (const { workers: search, ...planned } of plan.outcomes(spec, Date.now())) {
        // Thousands of steps would each repeat which workers lack what, and the response would fit no message.
        rejectionBytes += estimateBytes(search?.rejections);
        const workers = search && rejectionBytes > PAGE_MAX_BYTES ? { ...search, rejections: [] } : search;
        if (jobs.push({ index, workers, ...planned, ...refused }) % CHECKS_PER_TURN === 0) await yieldToEventLoop();
      }
    }
    return { jobs: refusal === undefined ? jobs : allRefused(jobs, refusal) };
  });
}

/** A single workflow is left to the validation of its steps, whose message fits it better. */
function checkStepCount(specs: readonly WireJobSpec[]): void {
  const count = specs.reduce((sum, spec) => sum + (allStepsIn(spec).length || 1), 0);
  if (specs.length === 1 || count <= STEPS_MAX) return;
  throw invalidArgument([
    { field: 'specs', description: `have more than ${STEPS_MAX} jobs and steps: plan them in several requests` },
  ]);
}

/**
 * A submission that there is no room for is refused as a whole. The cause is given once, because thousands of copies
 * might fit no message. A job that is refused for a cause of its own keeps that cause.
 */
function allRefused(jobs: readonly WirePlannedJobInput[], refusal: CommandRefusal): WirePlannedJobInput[] {
  const cause = causeOf(refusal);
  const first = jobs.find(({ outcome }) => outcome !== 'refused');
  return jobs.map((job) => {
    if (job.outcome === 'refused') return job;
    return { ...job, outcome: 'refused', message: job === first ? cause : 'there is no room for the whole submission' };
  });
}

function causeOf(refusal: CommandRefusal): string | undefined {
  return describeError(new CommandRefusedError(refusal))?.message;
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
    for (const refusal of plan.refusals(spec)) {
      if (refusal !== undefined) {
        const { indexes, description } = refusal;
        const field = fieldOf(index) + demandOf(spec, indexes);
        throw new ContractError(
          { code: 'invalidRequest', violations: [{ field, description }] },
          `${field}: ${description}.`,
        );
      }
      if ((checked += 1) % CHECKS_PER_TURN === 0) await yieldToEventLoop();
    }
  }
}

function demandOf({ resources, constraints }: JobSpec, indexes: readonly number[]): string {
  if (indexes.length > 0) return indexes.map((index) => `.workflow.steps[${index}]`).join('.job');
  return resources ? '.resources' : constraints ? '.constraints' : '.broadcast';
}
