import { unreachable } from '@synod/base';
import type { JobSpec, WorkerRecord } from '@synod/jobs';
import {
  coversQueue,
  ENGINE_PROBLEM_LABEL,
  featureLabels,
  featureOfLabel,
  offeredResources,
  CHILD_JOBS_LABEL,
  SECRETS_LABEL,
  supportsFeature,
  visibleLabels,
  workerFits,
} from '@synod/jobs';
import { refusalOfLaunchers } from './pod-reasons.js';
import { labelsFor, rejectionsText, resourcesText } from './worker-search.js';

interface MissingNeeds {
  readonly message: string;
  readonly remedy: string;
}

/**
 * Explains why none of these workers can run the job. Either some requirement is met by no worker, or each requirement
 * is met by some worker but no worker meets them all.
 */
export function missingNeeds(workers: readonly WorkerRecord[], spec: JobSpec): MissingNeeds {
  const { task } = spec;
  const refusal = refusalOfLaunchers(workers, spec);
  if (task.kind === 'exec' && task.podTemplate !== undefined && (refusal ?? !workers.some((it) => it.launcher))) {
    return missingTemplate(workers, task.podTemplate, spec.queue, refusal);
  }
  if (refusal === undefined) return missingOnWorkers(workers, spec);
  const { message, remedy } = missingOnWorkers(
    workers.filter(({ launcher }) => launcher === undefined),
    spec,
  );
  return { message: task.kind === 'exec' && task.image !== undefined ? `${refusal}; ${message}` : message, remedy };
}

function missingTemplate(
  workers: readonly WorkerRecord[],
  name: string,
  queue: string,
  refusal: string | undefined,
): MissingNeeds {
  const grant = `add ${queue} to pods.templates.${name}.queues`;
  if (refusal === undefined) {
    return {
      message: `the job has the pod template ${name}, and no launcher of pods is online`,
      remedy: `in the Helm chart, set pods.enabled and ${grant}`,
    };
  }
  const granted = workers.flatMap(({ launcher }) => launcher?.templates ?? []).filter((it) => coversQueue(it, queue));
  const names = [...new Set(granted.map((it) => it.name))].sort();
  const choice = names.length === 0 ? '' : `submit it with one of the templates ${names.join(', ')}; or `;
  return { message: refusal, remedy: `${choice}in the Helm chart, ${grant}` };
}

function missingOnWorkers(workers: readonly WorkerRecord[], spec: JobSpec): MissingNeeds {
  const { task, workerLabels, queue } = spec;
  const able = workers.filter((worker) => workerFits(worker, { task, workerLabels: {} }));
  if (able.length === 0) return missingTask(spec, flagsOf(labelsFor(spec)));
  const features = Object.keys(workerLabels).flatMap((label) => featureOfLabel(label) ?? []);
  if (features.includes('containers') && !able.some(({ labels }) => supportsFeature(labels, 'containers'))) {
    return missingEngine(able, flagsOf(labelsFor(spec)));
  }
  if (features.includes('journalsV3') && !able.some(({ labels }) => supportsFeature(labels, 'journalsV3'))) {
    return {
      message:
        'the job has used start, select, cancelCall, publish or patched, and the online workers with its handler lack the feature journalsV3',
      remedy: `start a worker with a newer Synod library${flagsOf(labelsFor(spec))}`,
    };
  }
  if (features.includes('journalsV2') && !able.some(({ labels }) => supportsFeature(labels, 'journalsV2'))) {
    return {
      message:
        'the job uses messages, restarts, retries of steps or a clean-up, and the online workers with its handler lack the feature journalsV2',
      remedy: `start a worker with a newer Synod library${flagsOf(labelsFor(spec))}`,
    };
  }
  if (features.includes('journals') && !able.some(({ labels }) => supportsFeature(labels, 'journals'))) {
    return {
      message:
        'the job has a journal of durable steps, and the online workers with its handler lack the feature journals',
      remedy: `start a worker with a newer Synod library${flagsOf(labelsFor(spec))}`,
    };
  }
  if (features.includes('storedMessages') && !able.some(({ labels }) => supportsFeature(labels, 'storedMessages'))) {
    return {
      message:
        'the job has a message in the value store, and the online workers with its handler lack the feature storedMessages',
      remedy: `start a worker with a newer Synod library${flagsOf(labelsFor(spec))}`,
    };
  }
  if (features.includes('values') && !able.some(({ labels }) => supportsFeature(labels, 'values'))) {
    const upgraded = task.kind === 'handler' ? 'a worker with a newer Synod library' : 'an upgraded worker agent';
    return {
      message:
        'the job has outputs, or a payload, results or files in the value store, and the online workers that could run it lack the feature values',
      remedy: `start ${upgraded}${flagsOf(labelsFor(spec))}`,
    };
  }
  if (!able.some((worker) => workerFits(worker, { task, workerLabels: featureLabels(features) }))) {
    return {
      message: `the online workers are too old to support ${features.join(' and ')}`,
      remedy: `upgrade a worker agent, or start an upgraded one${flagsOf(labelsFor(spec))}`,
    };
  }
  const withoutGpus = able.find(({ labels }) => hasWithdrawnGpus(labels));
  if (spec.resources?.['gpu'] !== undefined && withoutGpus !== undefined) {
    const { workerId, labels } = withoutGpus;
    return {
      message: `no online worker could hold it: ${rejectionsText(workers, spec)}; ${workerId} offers no GPUs, because ${labels[ENGINE_PROBLEM_LABEL]}`,
      remedy: `repair that engine, or start a worker${flagsOf(labelsFor(spec))}`,
    };
  }
  const hasInternalNeeds = features.length > 0 || CHILD_JOBS_LABEL in workerLabels;
  if (spec.resources !== undefined || spec.constraints !== undefined || hasInternalNeeds) {
    const areOld = CHILD_JOBS_LABEL in workerLabels && able.every(({ labels }) => !(CHILD_JOBS_LABEL in labels));
    return {
      message: `no online worker could hold it: ${rejectionsText(workers, spec)}`,
      remedy: `start ${areOld ? 'an upgraded' : 'a'} worker${flagsOf(labelsFor(spec))}`,
    };
  }
  if (able.some((worker) => workerFits(worker, { task, workerLabels }))) {
    return {
      message: `the workers that could run it have tokens for other queues than ${queue}`,
      remedy: `start one with the token of: synod token create --role worker --queue ${queue}`,
    };
  }
  const missing = Object.entries(workerLabels).filter(
    ([label, value]) => !able.some(({ labels }) => Object.hasOwn(labels, label) && labels[label] === value),
  );
  if (missing.some(([label]) => label === SECRETS_LABEL)) {
    return {
      message:
        'the job names secrets, and no online agent has any: each is without --secrets, or too old to know of them',
      remedy: `start a worker agent${flagsOf(workerLabels)}; or write cluster:NAME, if you meant a secret from synod secret set`,
    };
  }
  const wanted = (missing.length > 0 ? missing : Object.entries(workerLabels)).map(
    ([label, value]) => `${label}=${value}`,
  );
  // The remedy names every label that the job needs, not just the missing ones, because one worker must have them all.
  const remedy = `start a worker${flagsOf(workerLabels)}, or submit the job without asking for it`;
  if (missing.length > 0) return { message: `no online worker has the label ${wanted.join(', ')}`, remedy };
  return { message: `no online worker has all of the labels ${wanted.join(', ')}`, remedy };
}

/** Formats worker labels as the command-line flags that would give a worker agent those labels. */
export function flagsOf(labels: Readonly<Record<string, string>>): string {
  const { [SECRETS_LABEL]: secrets, ...others } = visibleLabels(labels);
  const resources = resourcesText(offeredResources(labels));
  const pairs = Object.entries(others).map(([label, value]) => `${label}=${value}`);
  const flags = [
    ...(supportsFeature(labels, 'containers') ? ['--containers podman (or docker)'] : []),
    ...(secrets === undefined ? [] : ['--secrets DIR']),
    ...(pairs.length === 0 ? [] : [`--labels ${pairs.join(',')}`]),
    ...(resources === '' ? [] : [`--resources ${resources}`]),
  ];
  return flags.length === 0 ? '' : ` with ${flags.join(' ')}`;
}

/** An agent that reports an engine problem and still takes containers has withdrawn only its GPUs. */
function hasWithdrawnGpus(labels: WorkerRecord['labels']): boolean {
  return Object.hasOwn(labels, ENGINE_PROBLEM_LABEL) && supportsFeature(labels, 'containers');
}

function missingEngine(agents: readonly WorkerRecord[], flags: string): MissingNeeds {
  const broken = agents.find(({ labels }) => Object.hasOwn(labels, ENGINE_PROBLEM_LABEL));
  if (broken === undefined) {
    return {
      message: 'the job has an image, and no online agent was started with --containers',
      remedy: `start a worker agent${flags}`,
    };
  }
  const { workerId, labels } = broken;
  return {
    message: `the job has an image, and the container engine of ${workerId} is unavailable: ${labels[ENGINE_PROBLEM_LABEL]}`,
    remedy: `repair that engine, or start another worker agent${flags}`,
  };
}

function missingTask({ task, labels }: JobSpec, flags: string): MissingNeeds {
  switch (task.kind) {
    case 'wait':
    case 'workflow':
    case 'exec':
      return { message: 'no online worker runs commands', remedy: `start a worker agent${flags}` };
    case 'http':
      return { message: 'no online worker makes HTTP requests', remedy: `start a worker agent that does${flags}` };
    case 'handler': {
      // A handler's name may be only a hash, as for a Celery task with a Chinese name. The label has the original.
      const { name } = labels;
      const purpose = name && name !== task.handler ? ` (for ${name})` : '';
      return {
        message: `no online worker has the handler ${task.handler}${purpose}`,
        remedy: `start a worker that registers the handler ${task.handler}${flags}`,
      };
    }
    default:
      return unreachable(task);
  }
}
