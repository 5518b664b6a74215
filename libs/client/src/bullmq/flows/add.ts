import type { IQueueBackend, JobsOptions } from 'bullmq';
import type { JobSpec, NeededEnd, StepSpec, SubmitResult } from '../../index.js';
import { hasCode, refuse } from '../errors.js';
import { additionOf } from '../jobs/add.js';
import { envelopeOf, type Child } from '../jobs/envelope.js';
import { findJob } from '../jobs/find.js';
import { setLimitKey } from '../jobs/limit-key.js';
import { MAX_DURATION_MS, keepOf, specOf } from '../jobs/spec.js';
import { afterEarlierAdds, answerOf } from '../jobs/submit.js';
import { mapInParallel } from '../lists.js';
import { keyOf, labelOf, queueNameOf } from '../names.js';
import { FIXED_FLOWS, checkNotRepeated } from '../refusals.js';
import type { Scope } from '../scope.js';
import { ROOT_STEP, isGenerated, parseChildId, tokenLabelOf } from './ids.js';
import { FLOW_LABELS, parentLabelOf } from './parents.js';

type Entry = Parameters<IQueueBackend['addFlow']>[0][number];

interface FlowNode extends Entry {
  readonly key: string;
  readonly queue: string;
  readonly step: string;
  readonly children: FlowNode[];
}

/** Links BullMQ's flat list of jobs into trees, and returns all nodes in the list's order. A parent precedes its children. */
function nodesOf({ namespace }: Scope, entries: readonly Entry[]): FlowNode[] {
  const byKey = new Map<string, FlowNode>();
  return entries.map((entry, index) => {
    const { prefix, queueName, jobId, jobData } = entry;
    const node = {
      key: `${prefix}:${queueName}:${jobId}`,
      queue: queueNameOf(queueName, prefix, namespace),
      step: jobData.parentKey ? (parseChildId(jobId)?.step ?? `child${index}`) : ROOT_STEP,
      children: [],
      ...entry,
    };
    const earlier = byKey.get(node.key);
    if (earlier && earlier.jobData.parentKey !== jobData.parentKey) refuseTakenId();
    if (earlier) return node;
    byKey.set(node.key, node);
    if (jobData.parentKey) {
      const parent = byKey.get(jobData.parentKey);
      if (!parent) refuse('Adding a child to an existing job', FIXED_FLOWS);
      parent.children.push(node);
    }
    return node;
  });
}

function refuseTakenId(): never {
  refuse(
    'Adding a flow whose child has the jobId of another job',
    'give each child a new jobId, or remove that job first',
  );
}

function descendantsOf({ children }: FlowNode): FlowNode[] {
  return children.flatMap((child) => [child, ...descendantsOf(child)]);
}

function hasOwnId({ jobId, jobData }: FlowNode): boolean {
  return jobData.parentKey ? !parseChildId(jobId) : !isGenerated(jobId);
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
function reservesId(node: FlowNode): boolean {
  return node.step === ROOT_STEP && hasOwnId(node);
}

function stepsOf(scope: Scope, node: FlowNode): StepSpec[] {
  const children = node.children.map((child) => ({
    step: child.step,
    key: child.key,
    onFailure: failureRuleOf(child.jobData.opts),
  }));
  checkNotRepeated(node.jobData.opts);
  const { delay = 0 } = node.jobData.opts;
  const envelope = envelopeOf(scope, node.jobData, children);
  const { name, data } = envelope;
  const spec = setLimitKey(specOf(node.queue, envelope), scope.limitKey, { queueName: node.queueName, name, data });
  const job = {
    ...spec,
    ...(reservesId(node) && { keep: { freesKey: true, ...spec.keep } }),
    ...(node.step !== ROOT_STEP && hasOwnId(node) && { alias: keyOf('id', node.jobId) }),
    ...(delay > 0 && { delayMs: Math.ceil(delay) }),
  };
  const step = {
    name: node.step,
    needs: Object.fromEntries(children.map((child) => [child.step, neededEndOf(child)])),
    // An allowed failure lets the parent go on, while a step that never got its turn still holds the parent up.
    allowFailure: Boolean(node.jobData.parentKey) && failureRuleOf(node.jobData.opts) !== 'wait',
    job,
  };
  return [...node.children.flatMap((child) => stepsOf(scope, child)), step];
}

function parentLabels({ queue, children }: FlowNode): [string, string][] {
  return children.length === 0 ? [] : [...Object.entries(parentLabelOf(queue)), ...children.flatMap(parentLabels)];
}

function workflowOf(scope: Scope, root: FlowNode): JobSpec {
  return {
    queue: root.queue,
    labels: {
      name: labelOf(root.jobData.name),
      ...FLOW_LABELS,
      ...tokenLabelOf(descendantsOf(root).find((child) => !hasOwnId(child))?.step),
      ...Object.fromEntries(parentLabels(root)),
    },
    uniqueKey: keyOf('id', root.jobId),
    ...(reservesId(root) && { uniqueForMs: MAX_DURATION_MS }),
    workflow: { steps: stepsOf(scope, root) },
  };
}

/** On Redis, a flow whose root exists adds its missing children to that root. A workflow can't grow. */
async function checkRepeatedFlow(scope: Scope, root: FlowNode, flowId: string): Promise<void> {
  const children = descendantsOf(root);
  await mapInParallel(children.filter(hasOwnId), async ({ queue, jobId }) => {
    if ((await findJob({ ...scope, queue }, jobId))?.parent !== flowId)
      refuse(`Adding the child ${jobId} to the existing job ${root.jobId}`, FIXED_FLOWS);
  });
  if (!children.every(hasOwnId)) {
    refuse(
      `Adding new children to the existing job ${root.jobId}`,
      'give each flow its own jobId. To add a flow only once, give its children jobIds too',
    );
  }
}

/** Adds flows in one submission. Returns the id of each entry. */
export async function addFlows(scope: Scope, entries: readonly Entry[]): Promise<[null, string][]> {
  const nodes = nodesOf(scope, entries);
  const planned = nodes
    .filter(({ step }) => step === ROOT_STEP)
    .map((root) => {
      const rootScope = { ...scope, queue: root.queue };
      const single = root.parentKeyOpts.addToWaitingChildren
        ? undefined
        : additionOf(rootScope, root.queueName, envelopeOf(scope, root.jobData));
      return { root, rootScope, single };
    });
  const ids = new Map<FlowNode, string>();
  await mapInParallel(planned, async ({ root, single }) => {
    const originalId = await single?.findOriginal?.();
    if (originalId !== undefined) ids.set(root, originalId);
  });
  const batch = planned.filter(({ root, single }) => !single?.submit && !ids.has(root));
  const specs = batch.map(({ root, single }) => single?.spec ?? workflowOf(scope, root));
  const results = await scope.client.submitBatch(specs).catch((error: unknown) => {
    if (hasCode(error, 'failedPrecondition') && error.facts.reason === 'UNIQUE_KEY_TAKEN') refuseTakenId();
    throw error;
  });
  for (const { root, single } of planned)
    if (single?.submit) ids.set(root, await afterEarlierAdds([single], single.submit));
  await mapInParallel([...batch.entries()], async ([index, { root, rootScope, single }]) => {
    const result = results[index] as SubmitResult;
    if (single) ids.set(root, await answerOf(rootScope, single, result));
    else if (result.duplicate) await checkRepeatedFlow(scope, root, result.jobId);
  });
  return nodes.map((node) => [null, ids.get(node) ?? node.jobId]);
}
