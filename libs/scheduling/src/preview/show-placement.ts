import type { RingOptions } from '@synod/hashing';
import type { Placement, WorkerNeeds, WorkerRecord } from '@synod/jobs';
import { workerFits } from '@synod/jobs';
import { Planner } from '../planner.js';
import type { PlannerView } from '../planner.js';
import { ringWeight, WorkerRing } from '../worker-ring.js';
import { hypotheticalView } from './hypothetical-view.js';

/** Why the planner would choose or skip a worker for a job. */
export type PlacementVerdict = 'free' | 'full' | 'cordoned' | 'draining' | 'unfit';

export interface PreferredWorker {
  readonly worker: WorkerRecord;
  /** The worker's share of the keys, relative to other workers. */
  readonly weight: number;
  readonly verdict: PlacementVerdict;
}

export interface ShownPlacement {
  /**
   * The first active worker after the key on the hash ring that meets the job's requirements, even if it is full.
   * Undefined if there is none.
   */
  readonly owner: string | undefined;
  /** The worker that the policy would choose now for a job with this key. Undefined if no worker can take it. */
  readonly chosen: string | undefined;
  /** The online workers in the order in which the hash ring prefers them for this key. */
  readonly preferred: readonly PreferredWorker[];
  /** The key's position on the hash ring, from 0 to 1. */
  readonly keyPlace: number;
  readonly ringOwners: readonly string[];
}

export interface PlacementQuestion {
  readonly key: string;
  readonly queue: string;
  readonly needs: WorkerNeeds;
  readonly placement: Placement;
  /** How many workers to list, in the order in which the hash ring prefers them for the key. */
  readonly count: number;
  /**
   * If set, the ring is sampled at this many evenly spaced positions, and the result names the worker that owns each
   * one.
   */
  readonly ringPlaces?: number;
}

/** Finds the worker that owns a key, and the worker that would get a job with that key now. Uses the real planner. */
export function showPlacement(
  view: PlannerView,
  question: PlacementQuestion,
  ringOptions: Partial<RingOptions> = {},
): ShownPlacement {
  const { key, queue, placement, count, ringPlaces = 0 } = question;
  const needs = { ...question.needs, queue };
  const workers = view.workers();
  const byId = new Map(workers.map((worker) => [worker.workerId, worker]));
  const ring = new WorkerRing(ringOptions).current(workers, view.workersRevision);
  const recordOf = (workerId: string) => byId.get(workerId) as WorkerRecord;
  const preferred = ring.preferenceList(key, count).map((workerId) => {
    const worker = recordOf(workerId);
    return { worker, weight: ringWeight(worker.capacity), verdict: decisionOf(worker, needs) };
  });
  const owner = ring.firstAccepted(key, (workerId) => {
    const verdict = decisionOf(recordOf(workerId), needs);
    return verdict === 'free' || verdict === 'full';
  });
  const { policy, options } = placement;
  const job = {
    jobId: key,
    revision: 1,
    priority: 0,
    placement: policy,
    placementKey: key,
    ownPlacement: true as const,
    ...(options === undefined ? {} : { placementOptions: options }),
  };
  const classes = [{ classKey: '', ...needs, jobs: [job] }];
  const hypothetical = hypotheticalView(workers, classes, (name) => view.activeInQueue(name));
  const [proposed] = new Planner({ ring: ringOptions }).plan(hypothetical, () => true, 1);
  const ringOwners = Array.from({ length: ringPlaces }, (_, at) => ring.ownerAt(at / ringPlaces) ?? []).flat();
  return { owner, chosen: proposed?.workerId, preferred, keyPlace: ring.placeOf(key), ringOwners };
}

function decisionOf(worker: WorkerRecord, needs: WorkerNeeds): PlacementVerdict {
  if (!workerFits(worker, needs)) return 'unfit';
  if (worker.scheduling !== 'active') return worker.scheduling;
  return worker.activeAttempts < worker.capacity ? 'free' : 'full';
}
