import type { IQueueBackend, JobsOptions } from 'bullmq';
import type { JobSpec, NeededEnd, StepSpec } from '../../index.js';
import { ignoring, refuse, warn } from '../errors.js';
import { additionOf } from '../jobs/add.js';
import { envelopeOf, type Child } from '../jobs/envelope.js';
import { findHolder, findJob } from '../jobs/find.js';
import { keepOf, specOf } from '../jobs/spec.js';
import { submitJobs } from '../jobs/submit.js';
import { mapInParallel } from '../lists.js';
import { keyOf, labelOf, queueNameOf } from '../names.js';
import { FIXED_FLOWS } from '../refusals.js';
import type { Scope } from '../scope.js';
import { ROOT_STEP, isGenerated, parseChildId } from './ids.js';
import { FLOW_LABELS, parentLabelOf } from './parents.js';

/** A finished flow is recognized by a read. Its key stays reserved long enough for any submission that raced with it. */
const RESERVATION_MS = 600_000;

type Entry = Parameters<IQueueBackend['addFlow']>[0][number];

interface FlowNode extends Entry {
  readonly key: string;
  readonly queue: string;
  readonly children: FlowNode[];
}

/** Links BullMQ's flat list of jobs into trees, and returns all nodes in the list's order. A parent precedes its children. */
function nodesOf(entries: readonly Entry[]): FlowNode[] {
  const byKey = new Map<string, FlowNode>();
  return entries.map((entry) => {
    const { prefix, queueName, jobId, jobData } = entry;
    const node = {
      key: `${prefix}:${queueName}:${jobId}`,
      queue: queueNameOf(queueName, prefix),
      children: [],
      ...entry,
    };
    if (byKey.has(node.key)) return node;
    byKey.set(node.key, node);
    if (jobData.parentKey) {
      const parent = parseChildId(jobId) && byKey.get(jobData.parentKey);
      if (!parent) refuse('Adding a child to an existing job', FIXED_FLOWS);
      parent.children.push(node);
    }
    return node;
  });
}

function stepNameOf({ jobId, jobData }: FlowNode): string {
  return (jobData.parentKey && parseChildId(jobId)?.step) || ROOT_STEP;
}

function failureRuleOf(options: JobsOptions): Child['onFailure'] {
  if (options.failParentOnFailure) return 'failParent';
  if (options.ignoreDependencyOnFailure) return 'ignore';
  // A child that is removed as soon as it fails no longer holds up its parent.
  return options.removeDependencyOnFailure || keepOf(options).failed?.forMs === 0 ? 'removeDependency' : 'wait';
}

function needsOf({ children }: FlowNode): [string, NeededEnd][] {
  return children.flatMap((child): [string, NeededEnd][] => {
    if (failureRuleOf(child.jobData.opts) === 'wait') return [[stepNameOf(child), 'succeeded']];
    // A step that never got its turn counts as finished too, so the parent must also need what this child needs.
    return [[stepNameOf(child), 'finished'], ...needsOf(child).filter(([, end]) => end === 'succeeded')];
  });
}

function stepsOf(node: FlowNode): StepSpec[] {
  const children = node.children.map((child) => ({
    step: stepNameOf(child),
    key: child.key,
    onFailure: failureRuleOf(child.jobData.opts),
  }));
  const rules = new Set(children.map(({ onFailure }) => onFailure));
  if (rules.has('failParent') && rules.has('wait')) {
    warn(
      'On Synod, failParentOnFailure takes effect only when the children without it have completed. Set it on all children.',
    );
  }
  const { delay = 0 } = node.jobData.opts;
  const job = {
    ...specOf(node.queue, envelopeOf(node.jobData, children)),
    ...(delay > 0 && { delayMs: Math.ceil(delay) }),
  };
  return [...node.children.flatMap(stepsOf), { name: stepNameOf(node), needs: Object.fromEntries(needsOf(node)), job }];
}

function parentLabels({ queue, children }: FlowNode): [string, string][] {
  return children.length === 0 ? [] : [...Object.entries(parentLabelOf(queue)), ...children.flatMap(parentLabels)];
}

function workflowOf(root: FlowNode): JobSpec {
  return {
    queue: root.queue,
    labels: { name: labelOf(root.jobData.name), ...FLOW_LABELS, ...Object.fromEntries(parentLabels(root)) },
    uniqueKey: keyOf('id', root.jobId),
    ...(!isGenerated(root.jobId) && { uniqueForMs: RESERVATION_MS }),
    workflow: { steps: stepsOf(root) },
  };
}

/** Returns false if a job has the root's id. An earlier workflow whose root has been removed gives its key up. */
async function claimRootId(scope: Scope, id: string): Promise<boolean> {
  const holder = isGenerated(id) ? undefined : await findHolder(scope, id);
  if (!holder) return true;
  if (await findJob(scope, id)) return false;
  await scope.client.delete(holder.jobId, { immediate: true }).catch(ignoring('notFound'));
  return true;
}

/** Adds flows in one submission. Returns the id of each entry. */
export async function addFlows(scope: Scope, entries: readonly Entry[]): Promise<[null, string][]> {
  const nodes = nodesOf(entries);
  const roots = nodes.filter(({ jobData }) => !jobData.parentKey);
  const planned = await mapInParallel(roots, async (root) => {
    const rootScope = { ...scope, queue: root.queue };
    if (!root.parentKeyOpts.addToWaitingChildren) return [{ root, ...additionOf(rootScope, envelopeOf(root.jobData)) }];
    return (await claimRootId(rootScope, root.jobId)) ? [{ root, spec: workflowOf(root), submit: undefined }] : [];
  });
  const batch = planned.flat().filter(({ submit }) => !submit);
  const jobIds = await submitJobs(
    scope,
    batch.map(({ spec }) => spec),
  );
  const added = new Map(batch.map(({ root }, index) => [root, jobIds[index]]));
  for (const { root, submit } of planned.flat()) if (submit) added.set(root, await submit());
  return nodes.map((node) => [null, node.jobData.opts.jobId || added.get(node) || node.jobId]);
}
