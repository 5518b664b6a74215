// A job that waits for its children is a step whose turn has not come. Only its workflow knows it, so a workflow has a
// label for each queue in which it has such steps.
import type { Job, StepStatus } from '../../index.js';
import { findStep } from '../jobs/find.js';
import type { Scope } from '../scope.js';

export const FLOW_LABELS = { 'bullmq.flow': 'true' };

export function parentLabelOf(queue: string): Record<string, string> {
  return { [`bullmq.parent.${queue}`]: 'true' };
}

/** Lists the flows that may have waiting parents in the queue. A flow that a failed child has halted is `failed`. */
function unfinishedFlows({ client, queue }: Scope, oldestFirst = false): AsyncIterable<Job> {
  return client.list({ labels: parentLabelOf(queue), states: ['waiting', 'running', 'failed'], oldestFirst });
}

function waitingSteps({ parts, cancelRequested }: Job): StepStatus[] {
  if (!parts || cancelRequested) return [];
  return parts.steps.filter(
    ({ jobId, state, needs }) =>
      jobId === '' && ['waiting', 'cancelled'].includes(state) && Object.keys(needs).length > 0,
  );
}

export async function* waitingParents(scope: Scope, oldestFirst: boolean): AsyncGenerator<Job> {
  for await (const flow of unfinishedFlows(scope, oldestFirst)) {
    for (const { name } of waitingSteps(flow)) {
      const job = await findStep(scope, flow, name);
      if (job) yield job;
    }
  }
}

/** Counts what {@link waitingParents} lists, without a request for each parent. */
export async function countWaitingParents(scope: Scope): Promise<number> {
  let count = 0;
  for await (const flow of unfinishedFlows(scope)) {
    const specs = new Map(flow.spec.workflow?.steps.map(({ name, job }) => [name, job]));
    for (const { name } of waitingSteps(flow)) {
      // The record of a very large workflow has no specs.
      const spec = specs.get(name) ?? (await findStep(scope, flow, name))?.spec;
      if (spec?.queue === scope.queue) count += 1;
    }
  }
  return count;
}
