import type { JobRecord, JobSpec, WorkerRecord } from '@synod/jobs';
import { freeAmount, workerFits } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';
import type { ExplainingView } from './awaited-run-reason.js';
import { holdEffects } from './hold-reasons.js';
import { closedByIsolation, occupantsText, suspectText } from './isolation-reasons.js';
import { flagsOf, missingNeeds } from './missing-needs.js';
import { labelsFor, resourcesText, roomFor } from './worker-search.js';

/** The fields of a worker that determine which jobs it can run. */
export type Taker = Parameters<typeof workerFits>[0];

/** Describes which workers could run one job, and why the job is waiting if none can take it now. */
export interface WorkerAvailability {
  readonly reason: PendingReason | undefined;
  /** The workers that can run the job, or that could if the user followed the advice in `reason.remedy`. */
  readonly takers: readonly Taker[];
  /**
   * How many jobs like this one the workers in `takers` have room for. 0 means that a new worker has to be started.
   * `takers` then describes that worker, whose capacity is unknown.
   */
  readonly room: number;
}

/**
 * Finds the first reason why no worker can take the job. It checks, in order, whether any worker is online, meets the
 * job's requirements, is neither cordoned nor draining, is reachable, and has room that the job may use.
 */
export function workerAvailability(
  view: ExplainingView,
  job: JobRecord,
  isReachable: (workerId: string) => boolean,
  nowMs: number,
): WorkerAvailability {
  const { spec } = job;
  const online = view.workers().filter(({ state }) => state === 'online');
  const hasRoom = (worker: WorkerRecord): boolean => roomFor(worker, spec.resources) > 0;
  const because = (code: PendingReason['code'], message: string, remedy: string, after: readonly WorkerRecord[]) => {
    return { reason: { code, message, remedy, untilMs: undefined }, ...takersOf(after, spec) };
  };
  if (online.length === 0) return because('noWorkers', 'no worker is online', missingNeeds([], spec).remedy, []);
  const fitting = online.filter((worker) => workerFits(worker, spec));
  if (fitting.length === 0) {
    const { message, remedy } = missingNeeds(online, spec);
    return because('workersUnfit', message, remedy, []);
  }
  const open = fitting.filter(({ scheduling }) => scheduling === 'active');
  if (open.length === 0) {
    const closed = listed(fitting, whyClosed);
    const free = fitting.find((worker) => canUndrain(worker) && hasRoom(worker) && isReachable(worker.workerId));
    const remedy = free === undefined ? anotherWorker(spec) : `synod worker undrain ${free.workerId}`;
    return because(
      'workersClosed',
      `no worker that fits takes work: ${closed}`,
      remedy,
      free === undefined ? [] : [free],
    );
  }
  const reachable = open.filter(({ workerId }) => isReachable(workerId));
  if (reachable.length === 0) {
    const silent = listed(open, ({ workerId }) => workerId);
    const checkHosts =
      'look at the hosts of these workers and at the network; what they ran runs elsewhere after lostAfter';
    const remedy = open.some(hasRoom) ? checkHosts : `${anotherWorker(spec)}; these are full besides`;
    return because('workersUnheard', `no worker that fits has sent a recent heartbeat: ${silent}`, remedy, open);
  }
  const holds = holdEffects(view, job, reachable, nowMs);
  const withHolds = (message: string): string => [message, ...holds.notes].join('; ');
  const isolated = new Set(closedByIsolation(view, job, reachable));
  const usable = reachable.filter((worker) => !holds.closed.has(worker.workerId) && !isolated.has(worker));
  if (usable.some(hasRoom)) return { reason: undefined, ...takersOf(usable, spec) };
  const asSuspect = suspectText(view, job);
  const inTheWay = [...isolated].filter((worker) => asSuspect !== undefined || hasRoom(worker));
  if (inTheWay.length > 0) {
    const cause = asSuspect ?? 'the workers with room run jobs that are kept apart after repeated losses';
    const message = withHolds(`${cause}: ${listed(inTheWay, (worker) => occupantsText(view, spec.queue, worker))}`);
    return because('isolation', message, `wait for those jobs to end, or ${anotherWorker(spec)}`, usable);
  }
  if (reachable.some(hasRoom)) {
    return because('workerHeld', holds.notes.join('; '), `wait for the hold to end, or ${anotherWorker(spec)}`, usable);
  }
  if (reachable.some((worker) => roomFor(worker) > 0)) {
    const message = `it needs ${resourcesText(spec.resources ?? {})}: ${listed(reachable, (worker) => whatIsFree(worker, spec))}`;
    return because('resourcesTaken', withHolds(message), `wait for a job to end, or ${anotherWorker(spec)}`, reachable);
  }
  const full = listed(
    reachable,
    ({ workerId, activeAttempts, capacity }) => `${workerId} runs ${activeAttempts} of ${capacity}`,
  );
  const closed = fitting.find((worker) => worker.scheduling !== 'active' && canUndrain(worker) && hasRoom(worker));
  const undrain = closed === undefined ? '' : `, or undrain ${closed.workerId}`;
  const remedy = `wait for a job to end, ${anotherWorker(spec)}, or one with more capacity${undrain}`;
  return because('workersFull', withHolds(`all workers that fit are full: ${full}`), remedy, reachable);
}

function whyClosed({ workerId, scheduling, schedulingReason }: WorkerRecord): string {
  return `${workerId} is ${scheduling}${schedulingReason === '' ? '' : ` (${schedulingReason})`}`;
}

/**
 * Whether an operator can put this draining or cordoned worker back into service. That is not possible if the worker
 * took itself out of service.
 */
function canUndrain({ closedByItself }: WorkerRecord): boolean {
  return !closedByItself;
}

/**
 * Returns the given workers, and how many jobs with this spec they have room for. If they have no room, returns instead
 * a hypothetical new worker that offers exactly what the job needs.
 */
function takersOf(workers: readonly WorkerRecord[], spec: JobSpec): Pick<WorkerAvailability, 'takers' | 'room'> {
  const { task, resources } = spec;
  const room = workers.reduce((sum, worker) => sum + roomFor(worker, resources), 0);
  if (room > 0) return { takers: workers, room };
  const runsTasks = task.kind !== 'handler';
  const handlers = task.kind === 'handler' ? [task.handler] : [];
  return { takers: [{ labels: labelsFor(spec), runsExec: runsTasks, runsHttp: runsTasks, handlers }], room };
}

function anotherWorker(spec: JobSpec): string {
  const { task } = spec;
  const handler = task.kind === 'handler' ? ` that registers the handler ${task.handler}` : '';
  return `start another worker${handler}${flagsOf(labelsFor(spec))}`;
}

/** Describes how much of each resource that the job requests is still free on the worker. */
function whatIsFree({ workerId, labels, heldResources }: WorkerRecord, { resources = {} }: JobSpec): string {
  const free = Object.keys(resources).map(
    (name) => [name, Math.max(0, freeAmount(labels, heldResources, name))] as const,
  );
  return `${workerId} has ${resourcesText(Object.fromEntries(free))} free`;
}

const MAX_LISTED = 5;

function listed(workers: readonly WorkerRecord[], describe: (worker: WorkerRecord) => string): string {
  const shown = workers.slice(0, MAX_LISTED).map(describe).join(', ');
  return workers.length > MAX_LISTED ? `${shown}, and ${workers.length - MAX_LISTED} more` : shown;
}
