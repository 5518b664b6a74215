// A child's own `jobId` is the alias of its step. Any other child gets the id `ROOT~STEP`, which needs no reserved key:
// the root's id finds the workflow by its key, and the rest names the step.
import { randomBytes, randomUUID } from 'node:crypto';
import type { FlowJob } from 'bullmq';
import { refuse } from '../errors.js';
import { FIXED_FLOWS } from '../refusals.js';

export const ROOT_STEP = 'root';
const GENERATED_PREFIX = 'synod-flow-';

/** Returns a copy of a flow in which each job has its id. A job without children is not a flow, and stays as it is. */
export function withIds(flow: FlowJob): FlowJob {
  if (flow.opts?.parent) refuse('Adding a child to an existing job', FIXED_FLOWS);
  if (!flow.children?.length) return flow;
  const rootId = flow.opts?.jobId || GENERATED_PREFIX + randomUUID();
  // The token keeps the children's ids distinct from those of other flows with the same root id, as in another queue.
  const token = randomBytes(6).toString('hex');
  let count = 0;
  function copy(node: FlowJob, jobId: string): FlowJob {
    const children = (node.children ?? []).map((child) => {
      const ownId = child.opts?.jobId;
      if (ownId && parseChildId(ownId)) refuse("Giving a child the generated id of another flow's child", FIXED_FLOWS);
      count += 1;
      return copy(child, ownId || `${rootId}~child${count}-${token}`);
    });
    return { ...node, opts: { ...node.opts, jobId }, children };
  }
  return copy(flow, rootId);
}

export function isGenerated(rootId: string): boolean {
  return rootId.startsWith(GENERATED_PREFIX);
}

export function parseChildId(id: string): { readonly rootId: string; readonly step: string } | undefined {
  const [, rootId, step] = /^(.+)~(child\d+-[\da-f]{12})$/s.exec(id) ?? [];
  return rootId && step ? { rootId, step } : undefined;
}

/** Returns the label that tells the flow of a child's step from other flows with the same root id. */
export function tokenLabelOf(step = ''): Record<string, string> {
  return { 'bullmq.token': step.slice(step.indexOf('-') + 1) };
}
