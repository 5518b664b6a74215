// A job that waits for its children is a step whose turn has not come. Only its workflow knows it, so a workflow has a
// label for each queue in which it has such steps.
import type { Job, StepStatus } from '../../index.js';
import { findStep } from '../jobs/find.js';
import type { Scope } from '../scope.js';

export const FLOW_LABELS = { 'bullmq.flow': 'true' };

export function parentLabelOf(queue: string): Record<string, string> {
  return { [`bullmq.parent.${queue}`]: 'true' };
}

function waitingSteps({ parts }: Job): StepStatus[] {
  return parts?.steps.filter(({ jobId, needs }) => jobId === '' && Object.keys(needs).length > 0) ?? [];
}

export async function* waitingParents(scope: Scope, oldestFirst: boolean): AsyncGenerator<Job> {
  for await (const flow of scope.client.list({
    labels: parentLabelOf(scope.queue),
    states: ['running', 'failed'],
    oldestFirst,
  })) {
    for (const { name } of waitingSteps(flow)) {
      const job = await findStep(scope, flow, name);
      if (job) yield job;
    }
  }
}

/** Leaves out the flows that a failed child has brought to a halt, because finding those would scan the history. */
export async function countWaitingParents(scope: Scope): Promise<number> {
  let count = 0;
  for await (const flow of scope.client.list({ labels: parentLabelOf(scope.queue), states: ['running'] })) {
    const specs = new Map(flow.spec.workflow?.steps.map(({ name, job }) => [name, job]));
    for (const { name } of waitingSteps(flow)) {
      // The record of a very large workflow has no specs.
      const spec = specs.get(name) ?? (await findStep(scope, flow, name))?.spec;
      if (spec?.queue === scope.queue) count += 1;
    }
  }
  return count;
}
