import {
  featureOfLabel,
  freeAmount,
  hasResources,
  meetsConstraint,
  offerLabels,
  parseConstraint,
  CHILD_JOBS_LABEL,
  HOST_LABEL,
  WORKER_ID_LABEL,
  workerFits,
} from '@synod/jobs';
import type { Resources, WorkerNeeds, WorkerRecord } from '@synod/jobs';

export interface Rejection {
  /** A requirement of the job that some workers don't meet, as text such as `os != windows`. */
  readonly need: string;
  readonly workers: number;
  /** The ids of the first few workers that fail the requirement. */
  readonly workerIds: readonly string[];
}

/**
 * The result of searching for workers that can run a job: how many qualify, and how many fail each of the job's
 * requirements.
 */
export interface WorkerSearch {
  readonly online: number;
  readonly fitting: number;
  /** How many attempts of the job could start now, summed over all workers that meet the job's requirements. */
  readonly room: number;
  readonly rejections: readonly Rejection[];
}

type Need = readonly [text: string, isMet: (worker: WorkerRecord) => boolean];

const MAX_NAMED = 5;

export function searchWorkers(workers: readonly WorkerRecord[], needs: WorkerNeeds): WorkerSearch {
  const online = workers.filter(({ state }) => state === 'online');
  const fitting = online.filter((worker) => workerFits(worker, needs));
  const open = fitting.filter(({ scheduling }) => scheduling === 'active');
  const room = open.reduce((sum, worker) => sum + roomFor(worker, needs.resources), 0);
  return { online: online.length, fitting: fitting.length, room, rejections: rejectionsOf(online, needs) };
}

/** Lists each requirement of the job that at least one of these workers fails. */
export function rejectionsOf(workers: readonly WorkerRecord[], needs: WorkerNeeds): readonly Rejection[] {
  return eachNeed(needs).flatMap(([need, isMet]) => {
    const ids = workers.filter((worker) => !isMet(worker)).map(({ workerId }) => workerId);
    return ids.length === 0 ? [] : [{ need, workers: ids.length, workerIds: ids.slice(0, MAX_NAMED) }];
  });
}

/** Formats the failed requirements, for example `gpu=1 rejects 3 of 3, os != windows rejects 1 of 3`. */
export function rejectionsText(workers: readonly WorkerRecord[], needs: WorkerNeeds): string {
  return rejectionsOf(workers, needs)
    .map(({ need, workers: count }) => `${need} rejects ${count} of ${workers.length}`)
    .join(', ');
}

function eachNeed({ task, queue = '', workerLabels, constraints = [], resources = {} }: WorkerNeeds): readonly Need[] {
  const needsPodOn = ({ launcher }: WorkerRecord) => task.kind === 'exec' && launcher !== undefined;
  return [
    [
      task.kind === 'handler' ? `handler ${task.handler}` : task.kind,
      (worker) => needsPodOn(worker) || workerFits(worker, { task, workerLabels: {} }),
    ],
    ['running in a pod', (worker) => !needsPodOn(worker) || workerFits(worker, { task, workerLabels: {}, queue })],
    [`queue ${queue}`, ({ token }) => token === undefined || token.queues.length === 0 || token.queues.includes(queue)],
    ...Object.entries(workerLabels).map(([name, value]): Need => [
      labelText(name, value),
      ({ labels }) => name === HOST_LABEL || labels[name] === value,
    ]),
    ...constraints.map((text): Need => [text, (worker) => meetsConstraint(worker, text)]),
    ...Object.entries(resources).map(([name, amount]): Need => [
      resourcesText({ [name]: amount }),
      ({ labels }) => hasResources(labels, { [name]: amount }),
    ]),
  ];
}

function labelText(name: string, value: string): string {
  const feature = name === CHILD_JOBS_LABEL ? 'workflows and arrays' : featureOfLabel(name);
  return feature === undefined ? `${name}=${value}` : `support for ${feature}`;
}

/** How many more attempts with these resources the worker can hold. */
export function roomFor(
  { capacity, activeAttempts, labels, heldResources }: WorkerRecord,
  resources: Resources = {},
): number {
  const times = Object.entries(resources).map(([name, amount]) =>
    Math.floor(Math.round(1_000 * freeAmount(labels, heldResources, name)) / Math.round(1_000 * amount)),
  );
  return Math.max(0, Math.min(capacity - activeAttempts, ...times));
}

/** Formats resources in the syntax of the `--resources` flag. */
export function resourcesText(resources: Resources): string {
  return Object.entries(resources)
    .map(([name, amount]) => `${name}=${name === 'memory' ? `${Math.ceil(amount / 2 ** 20)}Mi` : amount}`)
    .join();
}

/**
 * Returns example labels with which a worker could run the job. Workers advertise resources as labels, so the result
 * also covers the resources that the job needs.
 */
export function labelsFor({
  workerLabels,
  constraints = [],
  resources = {},
}: WorkerNeeds): Readonly<Record<string, string>> {
  const parsed = constraints
    .flatMap((text) => parseConstraint(text) ?? [])
    .filter(({ label }) => label !== WORKER_ID_LABEL);
  const examples = parsed.flatMap(({ label, example }) => {
    const suitsAll = parsed.every((other) => other.label !== label || other.accepts(example));
    return example !== undefined && suitsAll ? [[label, example] as const] : [];
  });
  return { ...Object.fromEntries(examples), ...workerLabels, ...offerLabels(resources) };
}
