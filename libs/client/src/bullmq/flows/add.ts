import type { IQueueBackend, JobsOptions } from 'bullmq';
import type { JobSpec, NeededEnd, StepSpec } from '../../index.js';
import { refuse } from '../errors.js';
import { additionOf } from '../jobs/add.js';
import { envelopeOf, type Child } from '../jobs/envelope.js';
import { MAX_DURATION_MS, keepOf, specOf } from '../jobs/spec.js';
import { keyOf, labelOf, queueNameOf } from '../names.js';
import { FIXED_FLOWS } from '../refusals.js';
import type { Scope } from '../scope.js';
import { ROOT_STEP, isGenerated, parseChildId, tokenLabelOf } from './ids.js';
import { FLOW_LABELS, parentLabelOf } from './parents.js';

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
  if (options.continueParentOnFailure) return 'continueParent';
  if (options.ignoreDependencyOnFailure) return 'ignore';
  // A child that is removed as soon as it fails no longer holds up its parent.
  return options.removeDependencyOnFailure || keepOf(options).failed?.forMs === 0 ? 'removeDependency' : 'wait';
}

function neededEndOf({ onFailure }: Child): NeededEnd {
  return onFailure === 'failParent' || onFailure === 'continueParent' ? 'watched' : 'succeeded';
}

/** Whether the node is a root whose id the application has chosen. That id is taken until the root is removed. */
function reservesId({ jobId, jobData }: FlowNode): boolean {
  return !jobData.parentKey && !isGenerated(jobId);
}

function stepsOf(node: FlowNode): StepSpec[] {
  const children = node.children.map((child) => ({
    step: stepNameOf(child),
    key: child.key,
    onFailure: failureRuleOf(child.jobData.opts),
  }));
  const { delay = 0 } = node.jobData.opts;
  const spec = specOf(node.queue, envelopeOf(node.jobData, children));
  const job = {
    ...spec,
    ...(reservesId(node) && { keep: { freesKey: true, ...spec.keep } }),
    ...(delay > 0 && { delayMs: Math.ceil(delay) }),
  };
  const step = {
    name: stepNameOf(node),
    needs: Object.fromEntries(children.map((child) => [child.step, neededEndOf(child)])),
    // An allowed failure lets the parent go on, while a step that never got its turn still holds the parent up.
    allowFailure: Boolean(node.jobData.parentKey) && failureRuleOf(node.jobData.opts) !== 'wait',
    job,
  };
  return [...node.children.flatMap(stepsOf), step];
}

function parentLabels({ queue, children }: FlowNode): [string, string][] {
  return children.length === 0 ? [] : [...Object.entries(parentLabelOf(queue)), ...children.flatMap(parentLabels)];
}

function workflowOf(root: FlowNode): JobSpec {
  return {
    queue: root.queue,
    labels: {
      name: labelOf(root.jobData.name),
      ...FLOW_LABELS,
      ...tokenLabelOf(root.children.map(stepNameOf)[0]),
      ...Object.fromEntries(parentLabels(root)),
    },
    uniqueKey: keyOf('id', root.jobId),
    ...(reservesId(root) && { uniqueForMs: MAX_DURATION_MS }),
    workflow: { steps: stepsOf(root) },
  };
}

/** Adds flows in one submission. Returns the id of each entry. */
export async function addFlows(scope: Scope, entries: readonly Entry[]): Promise<[null, string][]> {
  const nodes = nodesOf(entries);
  const roots = nodes.filter(({ jobData }) => !jobData.parentKey);
  const planned = roots.map((root) =>
    root.parentKeyOpts.addToWaitingChildren
      ? { root, spec: workflowOf(root), submit: undefined }
      : { root, ...additionOf({ ...scope, queue: root.queue }, envelopeOf(root.jobData)) },
  );
  const batch = planned.filter(({ submit }) => !submit);
  const results = await scope.client.submitBatch(batch.map(({ spec }) => spec));
  const added = new Map(batch.map(({ root }, index) => [root, results[index]?.jobId]));
  for (const { root, submit } of planned) if (submit) added.set(root, await submit());
  return nodes.map((node) => [null, node.jobData.opts.jobId || added.get(node) || node.jobId]);
}
